// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

const deliverAtHeader = "Eventd-Deliver-At"

// PublishAt is Publish for events that wait, and enter the channel at this
// time. A time in the past means now. It fails with ErrNotScheduled if an older
// node has ignored the time.
func (c *Client) PublishAt(
	ctx context.Context, channel string, at time.Time, events ...Event,
) (Receipt, error) {
	if at.IsZero() {
		return Receipt{}, invalid("the time of PublishAt is not set")
	}
	// eventd drops what is below a millisecond, which would make the event early.
	at = at.Add(time.Millisecond - 1).Truncate(time.Millisecond)
	when := http.Header{deliverAtHeader: {at.UTC().Format(time.RFC3339Nano)}}
	return c.publishLater(ctx, channel, when, time.Until(at) > 0, events)
}

// PublishAfter is PublishAt with a delay, which counts by the clock of eventd.
func (c *Client) PublishAfter(
	ctx context.Context, channel string, delay time.Duration, events ...Event,
) (Receipt, error) {
	if delay < 0 {
		return Receipt{}, invalid("the delay %v is negative", delay)
	}
	ms := delay.Milliseconds()
	if delay%time.Millisecond != 0 {
		ms++ // It is never early.
	}
	text := fmt.Sprintf("PT%d.%03dS", ms/1000, ms%1000)
	when := http.Header{"Eventd-Delay": {text}}
	return c.publishLater(ctx, channel, when, delay > 0, events)
}

func (c *Client) publishLater(
	ctx context.Context, channel string, when http.Header, isAhead bool,
	events []Event,
) (Receipt, error) {
	got, err := c.publish(ctx, channel, when, events)
	if err == nil && isAhead && got.DeliverAt.IsZero() {
		err = &Error{Name: ErrNotScheduled.Name, Detail: "the events were " +
			"stored and are delivered now, because the node is too old to " +
			"keep them for later"}
	}
	return got, err
}

// Scheduled is an event that waits for its time.
type Scheduled struct {
	ID, Source, Type string
	DeliverAt        time.Time
}

// Scheduled calls each for the events that wait, the earliest first. If that
// returns an error, it stops and returns it.
func (c *Client) Scheduled(
	ctx context.Context, channel string, each func(Scheduled) error,
) error {
	path, err := c.apiPath(channel, "channels")
	if err != nil {
		return err
	}
	for query := ""; ; {
		var page struct {
			Items []Scheduled
			Next  map[string]string
		}
		a, err := c.do(ctx, time.Minute,
			request{method: "GET", path: path + "/scheduled" + query})
		if err != nil {
			return err
		}
		if failure := a.decode(&page); failure != nil {
			return failure
		}
		for _, x := range page.Items {
			if err := each(x); err != nil {
				return err
			}
		}
		if page.Next == nil {
			return nil
		}
		next := url.Values{}
		for name, value := range page.Next {
			next.Set(name, value)
		}
		if query == "?"+encoded(next) {
			return badAnswer(errors.New("the next page is the same"))
		}
		query = "?" + encoded(next)
	}
}

// Cancel removes an event that waits, and reports whether that was in time. It
// returns false if the event has entered the channel, or if there is none. An
// empty source means "/eventd-go". If an answer was lost and no such event
// waits afterwards, it fails with ErrOutcomeUnknown.
func (c *Client) Cancel(
	ctx context.Context, channel, id, source string,
) (bool, error) {
	path, err := c.apiPath(channel, "channels")
	if err != nil {
		return false, err
	}
	setDefault(&source, sourceDefault)
	query := url.Values{"id": {id}, "source": {source}}
	a, err := c.do(ctx, time.Minute,
		request{method: "DELETE", path: path + "/scheduled?" + encoded(query)})
	var problem struct{ Field string }
	if status := statusOf(err); (status == 404 || status == 409) &&
		a.decode(&problem) == nil && problem.Field == "id" {
		if status == 404 && errors.Is(err, ErrOutcomeUnknown) {
			return false, &Error{Name: ErrOutcomeUnknown.Name, Status: status,
				Detail: "no such event waits now, but an attempt without an " +
					"answer may have removed it"}
		}
		return false, nil
	}
	return err == nil, err
}
