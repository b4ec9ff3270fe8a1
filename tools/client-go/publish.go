// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"net/http"
	"strconv"
	"time"
)

// publishTimeMax is half of a channel's usual window for duplicates.
const publishTimeMax = time.Minute

const sourceDefault = "/eventd-go"

// Receipt says what a channel has stored.
type Receipt struct {
	Count      int   // The events that the last attempt has stored.
	Duplicates int   // The events that were there already.
	Offset     int64 // Of the first event, or -1 if it waits or is not known.
	// DeliverAt is when events for later are due.
	DeliverAt time.Time
	Replaced  int // The events that had waited under the same IDs.
}

// Publish stores events in a channel, in one request, and returns when they are
// durable. An event without an ID gets a random one, one without a Source gets
// "/eventd-go", and one without a Time gets the current time.
//
// After a failure it sends the same events again, until the deadline of ctx
// (10 s by default, a minute at most). The channel drops those whose source and
// ID it has seen within its dedup window. After ErrOutcomeUnknown you can do
// the same, if you have set the IDs yourself.
func (c *Client) Publish(
	ctx context.Context, channel string, events ...Event,
) (Receipt, error) {
	return c.publish(ctx, channel, http.Header{}, events)
}

func (c *Client) publish(
	ctx context.Context, channel string, header http.Header, events []Event,
) (Receipt, error) {
	space, plural, name, err := c.locate(channel, "channels")
	if err != nil {
		return Receipt{}, err
	}
	if plural != "channels" {
		name = plural + "/" + name
	}
	body := []byte{'['}
	// With another time, the retry of a delayed event would be a new timer.
	isDelayed := header.Get(deliverAtHeader)+header.Get("Eventd-Delay") != ""
	for i, e := range events {
		if e.Time.IsZero() && !isDelayed && e.Extensions["eventdtime"] == nil {
			e.Time = time.Now().UTC()
		}
		text, err := e.outgoing()
		if err != nil {
			return Receipt{}, err
		}
		if i > 0 {
			body = append(body, ',')
		}
		body = append(body, text...)
	}
	header.Set("Content-Type", "application/cloudevents-batch+json")
	a, err := c.do(ctx, publishTimeMax, request{
		method: "POST", path: "/" + space + "/" + name, body: append(body, ']'),
		header: header,
	})
	if err != nil {
		return Receipt{}, err
	}
	c.newOmissions(channel).noteHeader(a.header, false)
	var made Receipt
	made.Count, err = strconv.Atoi(a.header.Get("Eventd-Count"))
	if err != nil {
		made.Count = len(events) // A sink does not count.
	}
	made.Duplicates, _ = strconv.Atoi(a.header.Get("Eventd-Duplicates"))
	made.Replaced, _ = strconv.Atoi(a.header.Get("Eventd-Replaced"))
	made.Offset, err = strconv.ParseInt(a.header.Get("Eventd-Offset"), 10, 64)
	if err != nil {
		made.Offset = -1
	}
	made.DeliverAt, _ = time.Parse(time.RFC3339, a.header.Get(deliverAtHeader))
	return made, nil
}

// outgoing returns the JSON to publish. It leaves out the attributes that
// eventd adds for readers and refuses from publishers, so that you can pass on
// an event that you have got.
func (e Event) outgoing() ([]byte, error) {
	if e.ID == "" {
		e.ID = newID()
	}
	setDefault(&e.Source, sourceDefault)
	own := make(map[string]any, len(e.Extensions))
	for name, value := range e.Extensions {
		switch name {
		case "eventdoffset", "eventdtime", "eventdpartition", "eventdepoch",
			"eventddeadoffset", "eventddeadpartition", "eventddeadsubscription":
		default:
			own[name] = value
		}
	}
	e.Extensions = own
	return e.MarshalJSON()
}
