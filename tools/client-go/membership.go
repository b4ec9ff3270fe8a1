// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

// membership is the time from one join to the end of its lease.
type membership struct {
	*member
	ctx       context.Context // Ends with the membership.
	end       context.CancelFunc
	lease     string    // As a parameter of a URL.
	cursor    string    // Of the last answer to a take.
	renewedAt time.Time // When the last request was sent that was answered.
	outbox    chan message
	hold      holdKeeper
	oldUntil  time.Time             // Until then, eventd counts as older.
	contact   *hold                 // Ends a lease after the last answer.
	fault     atomic.Pointer[error] // The panic of OnHold.
}

// valuesOf keeps the values of a context, but does not end with it.
type valuesOf struct{ context.Context }

func (valuesOf) Deadline() (time.Time, bool) { return time.Time{}, false }
func (valuesOf) Done() <-chan struct{}       { return nil }
func (valuesOf) Err() error                  { return nil }

func newMembership(
	ctx context.Context, m *member, lease string, sentAt time.Time,
) *membership {
	ms := &membership{
		member: m, lease: "?lease=" + url.QueryEscape(lease), cursor: "0",
		renewedAt: sentAt, outbox: make(chan message, batchMessagesMax),
	}
	ms.ctx, ms.end = context.WithCancel(valuesOf{ctx})
	return ms
}

// run polls until the membership ends, and drains when stop does.
func (ms *membership) run(
	stop context.Context, again *retrier,
) (hasExpired bool, _ error) {
	defer ms.end()
	go ms.sendAll()
	go ms.drainAfter(stop)
	if ms.OnJoin != nil {
		ms.spawn(func() {
			// guard has reported the only error that there can be.
			_ = ms.guard("OnJoin", func() error {
				ms.OnJoin(ms.ctx)
				return nil
			})
		})
	}
	poll := func(n *node, patience time.Duration) *Error {
		e := ms.take(n, patience)
		if e != nil && isTransient(e) && stop.Err() != nil &&
			time.Since(ms.renewedAt) > 2*ms.Lease {
			return &Error{Name: ErrUnreachable.Name, Detail: "member " + ms.ID +
				" cannot drain, because no node has served it for two leases"}
		}
		return e
	}
	var err error
	for err == nil {
		err = again.run(ms.ctx, poll)
	}
	if ms.ctx.Err() != nil {
		ms.leave()
		if fault := ms.fault.Load(); fault != nil {
			return false, *fault
		}
		return false, fmt.Errorf("eventd: member %s has not drained in %v: %w",
			ms.ID, ms.DrainTimeout, context.DeadlineExceeded)
	}
	var gone *Error
	if !errors.As(err, &gone) || !gone.Is(ErrNotFound) && !gone.Is(ErrFenced) {
		ms.end()
		ms.leave()
		return false, err
	}
	// A node that has just taken the group over may not know the reason.
	if gone.Reason == "left" || gone.Reason == "" && stop.Err() != nil {
		return false, nil
	}
	return gone.Is(ErrNotFound) && gone.Reason != "deleted", err
}

// take makes one attempt to get work.
//
// Only its answer shows that a take has renewed the lease, and the lease counts
// from when it was sent. So each take ends one heartbeat after the one before
// it was sent, and in an idle group every second one does not wait. That leaves
// the rest of the lease to notice a frozen node.
func (ms *membership) take(n *node, patience time.Duration) *Error {
	ms.events.settle()
	ms.calls.settle()
	var sentAt time.Time
	var wait time.Duration
	var got *takeOutcome
	for got == nil {
		sentAt = time.Now()
		wait = least(ms.renewedAt.Add(ms.Heartbeat).Sub(sentAt), 5*time.Minute)
		if wait = wait.Truncate(time.Millisecond); wait < 0 {
			wait = 0
		}
		got = ms.ask(n, wait, patience)
	}
	if got.failure != nil {
		ms.oldUntil = time.Time{} // The next node may be newer.
		return got.failure
	}
	var taken struct {
		Items          []item
		Cursor, Holder string
		Fence          uint64
	}
	if failure := got.decode(&taken); failure != nil {
		return failure
	}
	ms.cursor, ms.renewedAt = taken.Cursor, sentAt
	if taken.Holder != ms.ID {
		taken.Fence = 0
	}
	ms.updateHold(taken.Fence, sentAt.Add(ms.Lease))
	// If this process was paused, the answer is older than it looks.
	givenAt := sentAt.Add(least(time.Since(sentAt), wait+patience))
	ms.keepContact(givenAt.Add(ms.Lease))
	for i := range taken.Items {
		ms.dispatch(&taken.Items[i], givenAt)
	}
	return nil
}

type takeOutcome struct {
	answer
	failure *Error
}

// ask sends one take, and returns nil if another must replace it. That has the
// same cursor. So it ends this one, and gets any items that this answer has.
func (ms *membership) ask(n *node, wait, patience time.Duration) *takeOutcome {
	end := time.Now().Add(wait)
	events, eventRoom := ms.events.room()
	calls, callRoom := ms.calls.room()
	path := fmt.Sprintf("%s/take%s&wait=%.3f&after=%s", ms.path, ms.lease,
		wait.Seconds(), url.QueryEscape(ms.cursor))
	isOld := time.Now().Before(ms.oldUntil)
	if isOld {
		eventRoom, callRoom = nil, nil
		path += fmt.Sprintf("&max=%d", clamp(events+calls, 1, 1024))
	} else {
		path += fmt.Sprintf("&max=1024&events=%d&calls=%d", events, calls)
		if busy := ms.events.busy(); len(busy) > 0 {
			path += "&busy=" + strings.Join(busy, ",")
		}
	}
	ended := make(chan *takeOutcome, 1)
	go func() {
		a, failure := ms.client.fetch(ms.ctx, n,
			request{method: "POST", path: path, patience: wait + patience})
		ended <- &takeOutcome{a, failure}
	}()
	for {
		select {
		case got := <-ended:
			if isOld || got.failure == nil || got.failure.Status != 400 {
				return got
			}
			ms.oldUntil = time.Now().Add(time.Minute)
			return nil
		case <-eventRoom:
		case <-callRoom:
		}
		if time.Now().Before(end) {
			return nil
		}
		eventRoom, callRoom = nil, nil // The answer is due.
	}
}

func clamp(n, low, high int) int {
	if n < low {
		return low
	}
	if n > high {
		return high
	}
	return n
}

// keepContact lets the handlers run until then. If they were cancelled already,
// new jobs get a new context.
func (ms *membership) keepContact(until time.Time) {
	if ms.contact != nil && ms.contact.Err() == nil {
		ms.contact.extend(until)
	} else {
		ms.contact = newHold(ms.ctx, 0, until)
	}
}

// drainAfter asks for a drain when stop ends. eventd then removes the member
// once nothing is open, which ends the polling.
func (ms *membership) drainAfter(stop context.Context) {
	select {
	case <-stop.Done():
	case <-ms.ctx.Done():
		return
	}
	defer time.AfterFunc(ms.DrainTimeout, ms.end).Stop()
	// The next holder must not begin before this one has finished.
	select {
	case <-ms.resign():
		ms.send(message{Op: "drain"})
	case <-ms.ctx.Done():
	}
	<-ms.ctx.Done()
}

// leave makes one attempt, because the lease will end anyway.
func (ms *membership) leave() {
	c := ms.client
	_, failure := c.fetch(valuesOf{ms.ctx}, c.nodes.pick(), request{
		method: "DELETE", path: ms.path + ms.lease, patience: patienceDefault,
	})
	if failure != nil {
		c.report(fmt.Errorf("eventd: member %s stays until its lease ends: %w",
			ms.ID, failure))
	}
}
