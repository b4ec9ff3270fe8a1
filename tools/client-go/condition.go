// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

const (
	unchangedFromHeader  = "Eventd-If-Unchanged-From"
	conflictFilterHeader = "Eventd-Conflict-Filter"
)

// Condition holds while no event at UnchangedFrom or later matches Filter.
type Condition struct {
	// UnchangedFrom is "EPOCH:OFFSET" of the first event that you have not seen.
	UnchangedFrom string
	// Filter is in CloudEvents SQL. By default, it selects the subjects of the
	// new events.
	Filter string
}

// Conflict is the first event that has made a condition fail.
type Conflict struct{ Offset int64 }

func (c *Conflict) Error() string {
	return "a conflict at offset " + strconv.FormatInt(c.Offset, 10)
}

// History is the result of Client.History.
type History struct {
	Events []Event
	// Condition holds until the same read would find a newer event.
	Condition Condition
	// Removed is at least the number of events, of any subject, that retention
	// has removed. It is 0 unless From is "earliest".
	Removed int64
}

// History returns the events that Read would find, and the condition for a
// PublishIf that depends on them. The channel must have a single partition.
//
// It returns a *Gap if retention has removed the channel's start, unless From is
// set, and ErrFilter if the filter fails on an event.
func (c *Client) History(
	ctx context.Context, channel string, options ReadOptions,
) (History, error) {
	r, err := c.newReader(channel, options)
	if err != nil {
		return History{}, err
	}
	var h History
	query := startOf(options.From)
	r.mustBeWhole = true
	h.Removed, err = r.read(ctx, query, func(e Event) error {
		h.Events = append(h.Events, e)
		return nil
	})
	if err != nil {
		return History{}, err
	}
	if h.Removed > 0 && options.From != "earliest" {
		return History{}, &Gap{channel, 0, "trimmed"}
	}
	// A later page may have events that were published during the first.
	if extra := len(h.Events) - options.Last; options.Last > 0 && extra > 0 {
		h.Events = h.Events[extra:]
	}
	h.Condition = Condition{query.Get("epoch") + ":" + query.Get("from"), r.filter}
	setDefault(&h.Condition.Filter, "TRUE")
	return h, nil
}

func startOf(from string) url.Values {
	if epoch, offset, _ := strings.Cut(from, ":"); offset != "" &&
		strings.Trim(epoch, "0123456789") == "" {
		return url.Values{"epoch": {epoch}, "from": {offset}}
	}
	setDefault(&from, "earliest")
	return url.Values{"from": {from}}
}

// PublishIf is Publish, but stores the events only if the condition holds.
// Otherwise it stores none, and returns an ErrConditionFailed that wraps a
// *Conflict. Its own retries are stored once, and cause no conflict.
func (c *Client) PublishIf(
	ctx context.Context, channel string, condition Condition, events ...Event,
) (Receipt, error) {
	if condition.UnchangedFrom == "" {
		return Receipt{}, invalid("PublishIf needs a Condition, as from History")
	}
	if strings.IndexFunc(condition.UnchangedFrom+condition.Filter,
		func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }) >= 0 {
		return Receipt{}, invalid("a condition must be one line of text")
	}
	header := http.Header{unchangedFromHeader: {condition.UnchangedFrom}}
	if condition.Filter != "" {
		header.Set(conflictFilterHeader, condition.Filter)
	}
	return c.publish(ctx, channel, header, events)
}
