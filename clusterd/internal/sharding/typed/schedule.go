package typed

import (
	"errors"
	"fmt"
	"strings"
	"time"

	cron "github.com/netresearch/go-cron"

	"github.com/pando-go/pando/clusterd/internal/sharding/durablepb"
)

// cronParser reads the five fields of crontab(5), and descriptors such as @daily.
var cronParser = cron.MustNewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor | cron.DowOrDom).WithMaxSearchYears(9)

// NextTick returns the first tick after now of a schedule whose last tick was planned for planned.
func NextTick(s *durablepb.Schedule, planned, now time.Time) (time.Time, error) {
	if now.Before(planned) {
		now = planned
	}
	if s.Cron != "" || s.Zone != "" {
		next, err := nextCronTick(s.Cron, s.Zone, now)
		if err != nil {
			err = fmt.Errorf("cron schedule %.80q in zone %.80q: %w", s.Cron, s.Zone, err)
		}
		return next, err
	}
	period := time.Duration(s.Period)
	if period < time.Millisecond {
		return time.Time{}, fmt.Errorf("the period of a repeating timer is %v; want at least 1ms", period)
	}
	return planned.Add(now.Sub(planned).Truncate(period)).Add(period), nil
}

func nextCronTick(spec, zone string, now time.Time) (time.Time, error) {
	if zone == "" || zone == "Local" || strings.ContainsAny(zone, " \t") {
		return time.Time{}, errors.New(`want a zone that is the same on all nodes, such as "UTC" or "Europe/Paris"`)
	}
	parsed, err := cronParser.Parse("CRON_TZ=" + zone + " " + spec)
	if err != nil {
		return time.Time{}, err
	}
	schedule, ok := parsed.(*cron.SpecSchedule)
	if !ok {
		return time.Time{}, errors.New("want five fields, or a descriptor such as @daily")
	}
	const allHours = 1<<24 - 1
	next := schedule.Next(now)
	for !next.IsZero() && schedule.Hour&allHours != allHours && isRepeated(next.In(schedule.Location)) {
		next = schedule.Next(next)
	}
	if next.IsZero() {
		return next, errors.New("it never matches")
	}
	return next, nil
}

// isRepeated reports whether the clocks have already shown t's local time, before they were set back.
func isRepeated(t time.Time) bool {
	start, _ := t.ZoneBounds()
	_, before := start.Add(-time.Second).Zone()
	_, after := t.Zone()
	return !start.IsZero() && t.Sub(start) < time.Duration(before-after)*time.Second
}
