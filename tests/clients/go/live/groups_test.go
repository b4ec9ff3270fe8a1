// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package live

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"eventd.dev/eventd"
)

// join returns when the member has joined. The channel gets the result of Join.
func join(
	ctx context.Context, t *testing.T, g eventd.Group, m eventd.Member,
) <-chan error {
	joined, ended := make(chan bool, 99), make(chan error, 1)
	m.OnJoin = func(context.Context) { joined <- true }
	go func() { ended <- g.Join(ctx, m) }()
	next(t, joined)
	return ended
}

func TestAHolderThatIsCutOffStepsBack(t *testing.T) {
	p := startProxy(t)
	ctx, client := connect(t, p.url)
	fences := make(chan uint64, 99)
	join(ctx, t, client.Group("hold"), eventd.Member{Lease: 2 * time.Second,
		OnHold: func(ctx context.Context, fence uint64) {
			fences <- fence
			<-ctx.Done()
			fences <- 0
		}})
	first := next(t, fences)
	p.isMute.Store(true)
	same(t, next(t, fences), 0)
	p.isMute.Store(false)
	same(t, next(t, fences) >= first, true)
}

func TestAPanicOfOnHoldEndsTheMember(t *testing.T) {
	ctx, client := connect(t, nodeURL)
	g := client.Group("panic")
	err := g.Join(ctx, eventd.Member{
		OnHold: func(context.Context, uint64) { panic("no database") }})
	var failure *eventd.Failure
	same(t, errors.As(err, &failure) && failure.Message == "no database", true)
	roster, err := g.Members(ctx)
	check(t, err)
	same(t, roster.Holder, "")
}

// stall publishes a job, and joins with a handler that waits for its context.
// The channel gets nil when it begins, and then the context's error.
func stall(t *testing.T, url, space string) <-chan error {
	ctx, client := connect(t, url)
	_, err := client.Publish(ctx, space+"/c", eventd.Event{Type: "a"})
	check(t, err)
	steps := make(chan error, 99)
	join(ctx, t, client.Group(space+"/g"), eventd.Member{
		Lease: 3 * time.Second, Parallel: 1,
		OnEvent: func(ctx context.Context, _ *eventd.Delivery) error {
			steps <- nil
			<-ctx.Done()
			steps <- ctx.Err()
			return ctx.Err()
		}})
	check(t, next(t, steps))
	return steps
}

func TestAHandlerEndsAtTheTimeout(t *testing.T) {
	is(t, next(t, stall(t, nodeURL, "brief")), context.DeadlineExceeded)
}

func TestProgressKeepsAJobAndACallBeyondTheirTimeout(t *testing.T) {
	ctx, client := connect(t, nodeURL)
	slow := func(ctx context.Context, _ any) (_ any, err error) {
		first, _ := ctx.Deadline()
		for err == nil && time.Since(first) < 500*time.Millisecond {
			time.Sleep(50 * time.Millisecond) // The work.
			err = eventd.Progress(ctx, "still here")
		}
		return "done", err
	}
	ends := make(chan error, 99)
	join(ctx, t, client.Group("slow/g"), eventd.Member{
		Methods: eventd.Methods{"": eventd.Method(slow)},
		OnEvent: func(ctx context.Context, d *eventd.Delivery) error {
			_, err := slow(ctx, nil)
			ends <- err
			return err
		}})
	_, err := client.Publish(ctx, "slow/c", eventd.Event{Type: "a"})
	check(t, err)
	// A caller in Go would give up at its own deadline.
	answer, err := http.Post(
		nodeURL+"/v1/namespaces/slow/groups/g/call?timeoutMs=2000", "", nil)
	check(t, err)
	answer.Body.Close()
	same(t, answer.StatusCode, 200)
	check(t, next(t, ends))
}

func TestAHandlerEndsWhenItsMemberIsCutOff(t *testing.T) {
	p := startProxy(t)
	steps := stall(t, p.url, "cut")
	p.isMute.Store(true)
	is(t, next(t, steps), context.Canceled)
	p.isMute.Store(false)
	check(t, next(t, steps)) // The job comes again.
}

func TestWatchSeesAReplacementAndADrain(t *testing.T) {
	ctx, client := connect(t, nodeURL)
	g, seen := client.Group("watch"), make(chan string, 99)
	go g.Watch(ctx, func(r eventd.Roster, c eventd.Change) error {
		seen <- c.Kind + c.Reason + ":" + strings.Join(r.IDs(), ",")
		return nil
	})
	same(t, next(t, seen), "snapshot:")
	old := join(ctx, t, g, eventd.Member{ID: "a"})
	for next(t, seen) == "snapshot:" {
	}
	own, drain := context.WithCancel(ctx)
	ended := join(own, t, g, eventd.Member{
		ID: "a", Meta: map[string]int{"n": 1}})
	is(t, next(t, old), eventd.ErrFenced)
	roster, err := g.Members(ctx)
	check(t, err)
	same(t, roster.Holder+string(roster.Members[0].Meta), `a{"n":1}`)
	drain()
	check(t, next(t, ended))
	for next(t, seen) != "leaveleft:" {
	}
}

func TestMethodsHaveTypedResultsAndErrors(t *testing.T) {
	ctx, client := connect(t, nodeURL)
	g := client.Group("calls")
	_, err := eventd.Call[string](ctx, g.Any(), "repeat", 1)
	is(t, err, eventd.ErrNoResponders)
	join(ctx, t, g, eventd.Member{ID: "a", Methods: eventd.Methods{
		"repeat": eventd.Method(func(_ context.Context, n int) (string, error) {
			return strings.Repeat("x", n), nil
		})}})
	for args, code := range map[any]string{
		"two": "invalid_argument", -1: "panic",
	} {
		_, err = eventd.Call[string](ctx, g.Member("a"), "repeat", args)
		var failure *eventd.Failure
		same(t, errors.As(err, &failure) && failure.Code == code, true)
	}
	join(ctx, t, g, eventd.Member{ID: "b", Methods: eventd.Methods{"": nil}})
	results, err := eventd.CallAllAndKeep[string](ctx, g, "repeat", 2)
	check(t, err)
	same(t, results[0], eventd.Result[string]{Member: "a", Value: "xx"})
	is(t, results[1].Err, eventd.ErrHandler)
	_, err = eventd.Call[string](ctx, g.Holder(), "repeat", 2<<20)
	is(t, err, eventd.ErrHandler) // The answer is too large.
}

func TestAWorkerRepliesToEachEvent(t *testing.T) {
	ctx, client := connect(t, nodeURL)
	_, err := client.Publish(ctx, "c", events("a", make([]string, 1000)...)...)
	check(t, err)
	join(ctx, t, client.Group("g"), eventd.Member{Prefetch: 200,
		OnEvent: func(_ context.Context, d *eventd.Delivery) error {
			d.Reply = &eventd.Event{ID: d.ID, Source: "/w", Type: "done"}
			return nil
		}})
	read(t, "replies", eventd.FollowOptions{}, 1000)
}
