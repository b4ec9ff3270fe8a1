// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventdtest_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"eventd.dev/eventd"
	"eventd.dev/eventd/eventdtest"
)

type Job struct{ File string }

func work(ctx context.Context, d *eventd.Delivery) error {
	var job Job
	if err := d.DataAs(&job); err != nil {
		return err
	}
	switch job.File {
	case "":
		return &eventd.Failure{Status: 400, Message: "the job has no file"}
	case "busy":
		return &eventd.Failure{Status: 429, RetryAfter: time.Second}
	case "panic":
		panic("oh")
	case "huge":
		return eventd.Progress(ctx, strings.Repeat("x", 5000))
	}
	d.Reply = &eventd.Event{Type: fmt.Sprint("attempt ", d.Attempt)}
	return eventd.Progress(ctx, job)
}

func ExampleDeliver() {
	got := eventdtest.Deliver(context.Background(), work, Job{File: "a.png"})
	fmt.Println(got.Status, got.Reply.Type, got.Progress)
	// Output: 200 attempt 1 [{"File":"a.png"}]
}

func ExampleCall() {
	invert := eventd.Method(func(_ context.Context, x float64) (any, error) {
		if x == 0 {
			return nil, &eventd.Failure{Code: "E_ZERO", Message: "it is zero"}
		}
		return 1 / x, nil
	})
	for _, x := range []any{4, 0} {
		answer, got := eventdtest.Call[float64](context.Background(), invert, x)
		fmt.Println(answer, got.Status, got.Failure)
	}
	// Output:
	// 0.25 200 <nil>
	// 0 500 E_ZERO: it is zero
}

func TestAnOutcomeIsWhatEventdWouldHear(t *testing.T) {
	event, _ := eventd.NewEvent("/test", "a", Job{"a"})
	for _, x := range []struct {
		event  any
		wanted string
	}{
		{event, "200 attempt 1"},
		{eventd.Delivery{Event: event, Attempt: 3}, "200 attempt 3"},
		{Job{}, "400 0s the job has no file"},
		{7, "400 0s invalid_argument: "},
		{Job{"busy"}, "429 1s"},
		{Job{"panic"}, "500 0s panic: oh"},
		{Job{"huge"}, "500 0s invalid_request: "},
	} {
		got := eventdtest.Deliver(context.Background(), work, x.event)
		text := fmt.Sprint(got.Status)
		if f := got.Failure; f != nil {
			text += fmt.Sprintf(" %v %s", f.RetryAfter, f.Message)
		} else {
			text += " " + got.Reply.Type
		}
		if !strings.HasPrefix(text, x.wanted) {
			t.Errorf("got %q, wanted %q", text, x.wanted)
		}
	}
}

func TestAHandlerGetsTheTraceContext(t *testing.T) {
	event, _ := eventd.NewEvent("/test", "a", nil)
	for _, trace := range []map[string]string{
		nil, {"traceparent": "p"}, {"traceparent": "p", "tracestate": "s"},
	} {
		var got map[string]string
		eventdtest.Deliver(context.Background(),
			func(_ context.Context, d *eventd.Delivery) error {
				got = d.Trace
				return nil
			}, eventd.Delivery{Event: event, Trace: trace})
		if !reflect.DeepEqual(got, trace) {
			t.Errorf("got %v, wanted %v", got, trace)
		}
	}
}

func TestALateResultDoesNotCount(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var err error
	got := eventdtest.Deliver(ctx,
		func(ctx context.Context, _ *eventd.Delivery) error {
			cancel()
			<-ctx.Done()
			err = eventd.Progress(ctx, nil)
			return nil
		}, nil)
	if got.Status != 504 || !errors.Is(err, context.Canceled) {
		t.Fatalf("got %+v, and %v from Progress", got, err)
	}
}
