package typed

import (
	"errors"
	"fmt"
	"strings"
	"time"

	cron "github.com/netresearch/go-cron"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// cronParser reads the five fields of crontab(5), and descriptors such as @daily.
var cronParser = cron.MustNewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor |
	cron.DowOrDom | cron.StepWildcard | cron.LenientSteps).WithMaxSearchYears(9)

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
	next := nextInZone(*schedule, now)
	if next.IsZero() {
		return next, errors.New("it never matches")
	}
	return next, nil
}

// nextInZone returns the first match after now, or the zero time. It searches each period between two
// clock changes with a fixed offset, because SpecSchedule.Next returns a repeated time of day twice, and
// can miss a skipped one.
//
// Unless the schedule matches every hour, a skipped or repeated time of day counts once, with the offset
// from before the change.
func nextInZone(s cron.SpecSchedule, now time.Time) (first time.Time) {
	const allHours, day = 1<<24 - 1, 24 * time.Hour
	for t := now.Add(-day).In(s.Location); first.IsZero() || t.Before(first); {
		start, end := t.ZoneBounds()
		if !end.IsZero() && !end.After(t) { // ZoneBounds can omit the last day of a leap year
			end = t.Add(day)
		}
		from, until := start.Add(-time.Second), end
		if s.Hour&allHours != allHours {
			from, until = from.Add(max(-clockChange(start), 0)), until.Add(max(clockChange(end), 0))
		}
		if from.Before(now) {
			from = now
		}
		s.Location = time.FixedZone(t.Zone())
		next := s.Next(from)
		if !next.IsZero() && (end.IsZero() || next.Before(until)) && (first.IsZero() || next.Before(first)) {
			first = next
		}
		t = end
		if end.IsZero() || next.IsZero() {
			break
		}
	}
	return first
}

// clockChange returns how far the clocks of t's zone are set forward at t.
func clockChange(t time.Time) time.Duration {
	_, before := t.Add(-time.Second).Zone()
	_, after := t.Zone()
	return time.Duration(after-before) * time.Second
}
