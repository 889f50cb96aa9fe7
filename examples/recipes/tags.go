package recipes

import (
	"regexp"
	"slices"

	"github.com/pando-go/pando/clusterd/entity"
)

// Article has an ID that sorts by the time of its creation.
type Article struct {
	Title string
	Tags  []string
}

// Listing is a page of a tag's articles, with their IDs and titles.
type Listing struct {
	Items []entity.Item[string, string]
	Total int
}

var (
	Articles = entity.Define[Article]("article")
	Save     = entity.NewCommand[Article](Articles, "save")
	Remove   = entity.NewCommand[entity.None](Articles, "remove")

	Tags   = entity.Define[entity.None]("tag")
	Titles = entity.NewMap[string, string](Tags, "titles")
	Add    = entity.NewCommand[entity.Item[string, string]](Tags, "add")
	Drop   = entity.NewCommand[string](Tags, "drop")
	Browse = entity.NewQuery[entity.Span[string], Listing](Tags, "browse")

	ErrArticle = entity.NewError("invalid_article")

	validTag = regexp.MustCompile(`^[a-z0-9-]{1,40}$`)
)

func save(c *entity.Context[Article], next Article) error {
	if len(next.Title) > 200 || len(next.Tags) > 20 {
		return ErrArticle
	}
	for _, tag := range next.Tags {
		if !validTag.MatchString(tag) {
			return ErrArticle // also discards the sends so far
		}
		if next.Title != c.State.Title || !slices.Contains(c.State.Tags, tag) {
			Add.Send(c, tag, entity.Item[string, string]{Key: c.ID, Value: next.Title})
		}
	}
	for _, tag := range c.State.Tags {
		if !slices.Contains(next.Tags, tag) {
			Drop.Send(c, tag, c.ID)
		}
	}
	*c.State = next
	return nil
}

func remove(c *entity.Context[Article], _ entity.None) error {
	for _, tag := range c.State.Tags {
		Drop.Send(c, tag, c.ID)
	}
	c.Delete()
	return nil
}

var tagHandlers = []entity.Handler{
	Save.Handle(save), Remove.Handle(remove),
	Add.Handle(func(c *entity.Context[entity.None], item entity.Item[string, string]) error {
		Titles.Put(c, item.Key, item.Value)
		return nil
	}),
	Drop.Handle(func(c *entity.Context[entity.None], article string) error {
		Titles.Delete(c, article)
		return nil
	}),
	Browse.HandleView(func(v *entity.View[entity.None], span entity.Span[string]) (Listing, error) {
		return Listing{Titles.Page(v, span), Titles.Len(v)}, nil
	}),
}
