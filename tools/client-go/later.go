// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const deliverAtHeader = "Eventd-Deliver-At"

// PublishAt is Publish for events that wait, and enter the channel at this
// time. A time in the past means now. It fails with ErrNotScheduled if an older
// node has ignored the time.
func (c *Client) PublishAt(
	ctx context.Context, channel string, at time.Time, events ...Event,
) (Receipt, error) {
	return c.publishAt(ctx, channel, at, http.Header{}, events)
}

// PublishAfter is PublishAt with a delay, which counts by the clock of eventd.
func (c *Client) PublishAfter(
	ctx context.Context, channel string, delay time.Duration, events ...Event,
) (Receipt, error) {
	return c.publishAfter(ctx, channel, delay, http.Header{}, events)
}

// ReplaceAt is PublishAt, but each event takes the place of one that waits
// under its source and ID, if there is one.
func (c *Client) ReplaceAt(
	ctx context.Context, channel string, at time.Time, events ...Event,
) (Receipt, error) {
	return c.publishAt(ctx, channel, at, replacing(), events)
}

// ReplaceAfter is ReplaceAt with a delay.
func (c *Client) ReplaceAfter(
	ctx context.Context, channel string, delay time.Duration, events ...Event,
) (Receipt, error) {
	return c.publishAfter(ctx, channel, delay, replacing(), events)
}

func replacing() http.Header { return http.Header{"Eventd-Replace": {"true"}} }

func (c *Client) publishAt(
	ctx context.Context, channel string, at time.Time, when http.Header,
	events []Event,
) (Receipt, error) {
	if at.IsZero() {
		return Receipt{}, invalid("the time is not set")
	}
	// eventd drops what is below a millisecond, which would make the event early.
	at = at.Add(time.Millisecond - 1).Truncate(time.Millisecond)
	when.Set(deliverAtHeader, at.UTC().Format(time.RFC3339Nano))
	return c.publishLater(ctx, channel, when, time.Until(at) > 0, events)
}

func (c *Client) publishAfter(
	ctx context.Context, channel string, delay time.Duration, when http.Header,
	events []Event,
) (Receipt, error) {
	if delay < 0 {
		delay = 0
	}
	ms := delay.Milliseconds()
	if delay%time.Millisecond != 0 {
		ms++ // It is never early.
	}
	text := fmt.Sprintf("PT%d.%03dS", ms/1000, ms%1000)
	when.Set("Eventd-Delay", text)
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
	Subject          string
	Event            *Event // Only from GetScheduled.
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
// empty source means "/eventd-go". If the ID waits under another source, it
// fails with ErrNotFound. If an answer was lost and no such event waits
// afterwards, it fails with ErrOutcomeUnknown.
func (c *Client) Cancel(
	ctx context.Context, channel, id, source string,
) (bool, error) {
	found, err := c.askAbout(ctx, "DELETE", "", channel, id, source)
	return found != nil, err
}

// SendNow ends the wait of an event. Its results are those of Cancel, but any
// lost answer gives ErrOutcomeUnknown.
func (c *Client) SendNow(
	ctx context.Context, channel, id, source string,
) (bool, error) {
	found, err := c.askAbout(ctx, "POST", "/send", channel, id, source)
	return found != nil, err
}

// GetScheduled returns an event that waits, with its data, or else nil. It
// finds the event as Cancel does.
func (c *Client) GetScheduled(
	ctx context.Context, channel, id, source string,
) (*Scheduled, error) {
	return c.askAbout(ctx, "GET", "/event", channel, id, source)
}

func (c *Client) askAbout(
	ctx context.Context, method, route, channel, id, source string,
) (*Scheduled, error) {
	path, err := c.apiPath(channel, "channels")
	if err != nil {
		return nil, err
	}
	setDefault(&source, sourceDefault)
	query := url.Values{"id": {id}, "source": {source}}
	path += "/scheduled" + route + "?" + encoded(query)
	// A second "send now" could fire the next timer with this ID.
	a, err := c.do(ctx, time.Minute,
		request{method: method, path: path, once: method == "POST"})
	switch status := statusOf(err); {
	case err == nil:
		var found Scheduled
		if failure := a.decode(&found); failure != nil {
			return nil, failure
		}
		return &found, nil
	case !doesNotWait(status, a):
		return nil, err
	case status == 404 && method != "GET" && errors.Is(err, ErrOutcomeUnknown):
		return nil, &Error{Name: ErrOutcomeUnknown.Name, Status: status,
			Detail: "no such event waits now, but an attempt without an " +
				"answer may have removed it"}
	}
	return nil, nil
}

func doesNotWait(status int, a answer) bool {
	var problem struct{ Field, Detail string }
	// An older node tells of another source only in its text.
	return (status == 404 || status == 409) && a.decode(&problem) == nil &&
		problem.Field == "id" &&
		!strings.Contains(problem.Detail, `, but one from "`)
}
