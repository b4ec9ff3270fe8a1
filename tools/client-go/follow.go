// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Position is the place after an event: "EPOCH:OFFSET" for each partition, with
// commas between them. Store it to resume in another process.
type Position string

var positionForm = regexp.MustCompile(`^\d+:(-1|\d+)(,\d+:(-1|\d+))*$`)

// FollowOptions say which events Follow gets.
type FollowOptions struct {
	// From is "latest" (the default), "earliest", an offset, or a time.
	From string
	// After resumes after an event, and wins over From.
	After Position
	// Filter is a condition in CloudEvents SQL, such as "data.total > 100".
	Filter string
	// Partition chooses one. Without it, Follow reads all, up to 64.
	Partition *int
	// OnGap is called in place of events that are gone. If it returns nil,
	// Follow goes on at the earliest event. Without it, Follow returns a *Gap.
	OnGap func(*Gap) error
	// Silence is how long a connection may be silent before Follow makes a new
	// one. The default is 35 s, because eventd sends a ping every 15 s.
	Silence time.Duration
}

// Gap says that events have left the log before Follow or Read got them.
type Gap struct {
	Channel   string
	Partition int
	// Reason is "trimmed" if retention has removed them, or "epoch" if the
	// channel was restored or created again.
	Reason string
}

func (g *Gap) Error() string {
	return fmt.Sprintf("eventd: events of %s are gone (partition %d: %s)",
		g.Channel, g.Partition, g.Reason)
}

// Follow calls onEvent for one event of a channel after the other. When the
// connection breaks or is silent, it resumes without a loss or a repeat.
//
// It returns the error of ctx or of a callback, or a refusal that will last.
func (c *Client) Follow(
	ctx context.Context, channel string, options FollowOptions,
	onEvent func(Event, Position) error,
) error {
	path, err := c.apiPath(channel, "channels")
	if err != nil {
		return err
	}
	if options.After != "" && !positionForm.MatchString(string(options.After)) {
		return invalid("After must be EPOCH:OFFSET, not %q", options.After)
	}
	if onEvent == nil {
		return invalid("Follow needs a function for the events")
	}
	if options.From == "" {
		options.From = "latest"
	}
	f := follower{options, c, channel, path + "/events?", onEvent,
		c.newOmissions(channel), false}
	s := c.newStream(options.Silence)
	s.place, s.take = f.place, f.take
	s.prefer, s.begin = "progress", f.begin
	for {
		own, refusal := s.read(ctx)
		if own != nil {
			return own
		}
		if statusOf(refusal) != 410 {
			return refusal
		}
		if err := f.skipGaps(ctx, refusal); err != nil {
			return err
		}
	}
}

// follower keeps its place in the field After of its options.
type follower struct {
	FollowOptions
	client        *Client
	channel, path string
	onEvent       func(Event, Position) error
	omissions     omissions
	hasMoved      bool // The next id has the epoch of the partitions.
}

func (f *follower) place() (path, lastID string) {
	query := url.Values{}
	if f.After == "" {
		query.Set("from", f.From)
	}
	if f.Filter != "" {
		query.Set("filter", f.Filter)
	}
	if f.Partition != nil {
		query.Set("partition", strconv.Itoa(*f.Partition))
	}
	return f.path + encoded(query), string(f.After)
}

func (f *follower) begin(header http.Header) {
	// Only a start at a time can miss removed events without a gap.
	f.omissions.noteHeader(header, f.After == "" && f.From != "earliest")
}

func (f *follower) take(b block) error {
	if b.name == "progress" {
		f.omissions.noteProgress(b.data)
	}
	if b.id == "" {
		f.hasMoved = f.hasMoved || b.name == "moved"
		return nil
	}
	// eventd does not refuse an old position in a channel that is in memory. It
	// begins again, and only the epoch shows that.
	before, _, _ := strings.Cut(string(f.After), ":")
	if f.After != "" && !f.hasMoved && !strings.HasPrefix(b.id, before+":") {
		if err := f.gap(0, "epoch"); err != nil {
			return err
		}
	}
	f.After, f.hasMoved = Position(b.id), false
	if b.name != "" || len(b.data) == 0 {
		return nil
	}
	var e Event
	if err := e.UnmarshalJSON(b.data); err != nil {
		return badAnswer(fmt.Errorf("the event at %s: %w", b.id, err))
	}
	return f.onEvent(e, f.After)
}

// partition returns the partition of the place with this index in a position.
func (f *follower) partition(index int) int {
	if f.Partition != nil {
		return *f.Partition
	}
	return index
}

func (f *follower) gap(index int, reason string) error {
	gap := &Gap{f.channel, f.partition(index), reason}
	if f.OnGap == nil {
		return gap
	}
	return f.OnGap(gap)
}

// skipGaps asks each partition whether it still has our place, and moves to
// the earliest event of those that have not.
func (f *follower) skipGaps(ctx context.Context, refusal error) error {
	if f.After == "" {
		f.From = "earliest"
		return f.gap(0, "trimmed")
	}
	before := f.After
	places := strings.Split(string(before), ",")
	for i, place := range places {
		next, reason, err := f.check(ctx, f.partition(i), place)
		if status := statusOf(err); i > 0 && (status == 400 || status == 404) {
			places = places[:i] // The new channel has fewer partitions.
			break
		}
		if err == nil && reason != "" {
			places[i], err = next, f.gap(i, reason)
		}
		if err != nil {
			return err
		}
	}
	if f.After = Position(strings.Join(places, ",")); f.After == before {
		return refusal
	}
	return nil
}

// check returns the place to go on from, and the reason, if a place is gone.
func (f *follower) check(
	ctx context.Context, partition int, place string,
) (next, reason string, _ error) {
	epoch, text, _ := strings.Cut(place, ":")
	offset, _ := strconv.ParseInt(text, 10, 64)
	a, err := f.client.do(ctx, time.Minute, request{
		method: "GET",
		path: fmt.Sprintf("%spartition=%d&epoch=%s&from=%d&limit=1",
			f.path, partition, epoch, offset+1),
	})
	if statusOf(err) != 410 {
		return "", "", err
	}
	now, text := a.header.Get("Eventd-Epoch"),
		a.header.Get("Eventd-Earliest-Offset")
	first, bad := strconv.ParseInt(text, 10, 64)
	if bad != nil {
		return "", "", err
	}
	if reason = "trimmed"; now != epoch {
		reason = "epoch"
	}
	return fmt.Sprintf("%s:%d", now, first-1), reason, nil
}
