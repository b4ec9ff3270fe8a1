// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Package eventdtest runs a handler as a member would, without a server.
//
//	got := eventdtest.Deliver(ctx, work, Job{File: "a.png"})
//	if got.Failure != nil {
//		t.Fatal(got.Failure)
//	}
//
// Data goes through JSON in both directions. The handler has eventd's usual
// timeout, unless ctx ends sooner. Like httptest, the functions panic if their
// arguments are wrong.
package eventdtest

import (
	"context"
	"encoding/json"
	"time"

	"eventd.dev/eventd"
	"eventd.dev/eventd/internal/alone"
)

// Outcome is what eventd would have heard from a handler.
type Outcome struct {
	// Status is 200, that of the failure, or 504 after the timeout.
	Status int
	// Failure is nil after a success. For an event, eventd gets the code only
	// as a part of the message.
	Failure *eventd.Failure
	// Reply is that to an event.
	Reply *eventd.Event
	// Progress has the JSON of each report, or "" for one without data.
	Progress []string
}

// Deliver gives an event to a handler such as Member.OnEvent. The event is an
// eventd.Event, an eventd.Delivery, or else the data for a new event.
func Deliver(
	ctx context.Context, handler func(context.Context, *eventd.Delivery) error,
	event any,
) Outcome {
	d := eventd.Delivery{Attempt: 1}
	switch x := event.(type) {
	case eventd.Delivery:
		d = x
	case eventd.Event:
		d.Event = x
	default:
		var err error
		d.Event, err = eventd.NewEvent("/eventdtest", "test", event)
		check(err)
	}
	outcome, _ := run(ctx, eventd.Member{OnEvent: handler}, map[string]any{
		"op": "event", "delivery": "test", "timeoutMs": 30_000,
		"event": d.Event, "subscription": d.Subscription,
		"attempt": d.Attempt, "fence": d.Fence,
		"epoch": d.Epoch, "offset": d.Offset, "partition": d.Partition,
		"traceparent": d.Trace["traceparent"],
		"tracestate":  d.Trace["tracestate"],
	})
	return outcome
}

// Call calls a method, such as eventd.Method(f), and decodes the answer into an
// R.
func Call[R any](
	ctx context.Context, method eventd.Handler, args any,
) (answer R, _ Outcome) {
	outcome, data := run(ctx,
		eventd.Member{Methods: eventd.Methods{"": method}}, map[string]any{
			"op": "call", "call": "test", "timeoutMs": 5000, "data": args,
		})
	if outcome.Failure == nil {
		check(json.Unmarshal(data, &answer))
	} else if data != nil {
		check(json.Unmarshal(data, outcome.Failure))
	}
	return answer, outcome
}

func run(
	ctx context.Context, member eventd.Member, item map[string]any,
) (got Outcome, data json.RawMessage) {
	text, err := json.Marshal(item)
	check(err)
	got.Status, got.Failure = 504, &eventd.Failure{
		Status: 504, Message: "the handler has not ended within its timeout"}
	for _, text := range alone.Run(ctx, member, text) {
		var m struct {
			Op, Message  string
			Status       int
			RetryAfterMs time.Duration
			Reply        *eventd.Event
			Data         json.RawMessage
		}
		check(json.Unmarshal(text, &m))
		switch {
		case m.Op == "progress":
			got.Progress = append(got.Progress, string(m.Data))
		case m.Status == 0:
			got.Status, got.Failure, got.Reply, data = 200, nil, m.Reply, m.Data
		default:
			got.Status, data = m.Status, m.Data
			got.Failure = &eventd.Failure{Status: m.Status, Message: m.Message,
				RetryAfter: m.RetryAfterMs * time.Millisecond}
		}
	}
	return got, data
}

func check(err error) {
	if err != nil {
		panic("eventdtest: " + err.Error())
	}
}
