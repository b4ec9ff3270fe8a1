// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"
)

// item is a message of eventd.v1 that a take returns.
type item struct {
	CallInfo
	Op, Delivery, Job, Call, Subscription string
	Traceparent, Tracestate, Epoch        string
	Attempt, Partition                    int
	TimeoutMs, Offset                     int64
	Event, Data, DataBase64               json.RawMessage
}

// key names an attempt of an event, or a call. An older eventd sends no Job.
func (x *item) key() string {
	if x.Job != "" {
		return x.Job
	}
	return x.Delivery + x.Call
}

func (x *item) timeout() time.Duration {
	return time.Duration(x.TimeoutMs) * time.Millisecond
}

func (x *item) trace() map[string]string {
	if x.Traceparent == "" {
		return nil
	}
	trace := map[string]string{"traceparent": x.Traceparent}
	if x.Tracestate != "" {
		trace["tracestate"] = x.Tracestate
	}
	return trace
}

func (x *item) name() string {
	if x.Op == "call" {
		return fmt.Sprintf("a call of method %q", x.Method)
	}
	var event struct{ ID string }
	_ = json.Unmarshal(x.Event, &event) // The name is only for the log.
	return fmt.Sprintf("attempt %d of event %s", x.Attempt, event.ID)
}

// Progress gives an event at most so many timeouts in all.
const timeoutsMax = 10

// job is an event or a call that this member has taken.
type job struct {
	*item
	ms      *membership
	pool    *pool
	ctx     context.Context
	cancel  context.CancelFunc
	givenAt time.Time

	// The latest delivery, and when it came. The pool's mutex guards them.
	latest   *item
	latestAt time.Time
}

func (ms *membership) newJob(x *item, givenAt time.Time) *job {
	j := &job{item: x, ms: ms, pool: ms.events, givenAt: givenAt}
	j.latest, j.latestAt = x, givenAt
	if x.Op == "call" {
		j.pool = ms.calls
	}
	ctx := context.WithValue(ms.contact, jobKey{}, j)
	if x.TimeoutMs > 0 || x.Op == "call" {
		h := newHold(ctx, 0, givenAt.Add(x.timeout()))
		j.ctx, j.cancel = &timeLimit{hold: h}, h.end
	} else { // An older eventd does not tell.
		j.ctx, j.cancel = context.WithCancel(ctx)
	}
	return j
}

// progress starts the timeout anew, here and in eventd.
func (j *job) progress(report message) error {
	j.pool.mutex.Lock()
	x := j.latest
	// The caller's whole timeout is not known here. eventd cancels the call.
	left := callTimeMax
	if j.Op == "event" {
		left = least(x.timeout(),
			timeoutsMax*x.timeout()-time.Since(j.latestAt))
	}
	j.extend(time.Now().Add(left))
	j.pool.mutex.Unlock()
	if err := j.ctx.Err(); err != nil {
		return err
	}
	report.Call = x.Delivery + x.Call
	select {
	case j.ms.outbox <- report:
		return nil
	case <-j.ctx.Done():
		return j.ctx.Err()
	}
}

// extend moves the deadline, unless the context has ended.
func (j *job) extend(deadline time.Time) bool {
	limit, ok := j.ctx.(*timeLimit)
	if ok = ok && limit.Err() == nil; ok {
		limit.extend(deadline)
	}
	return ok
}

// timeLimit is a context whose deadline can move.
type timeLimit struct {
	*hold
	once sync.Once
	err  error
}

func (l *timeLimit) Deadline() (time.Time, bool) {
	return *l.until.Load(), true
}

func (l *timeLimit) Err() error {
	if l.hold.Err() == nil {
		return nil
	}
	l.once.Do(func() {
		if l.err = context.Canceled; isOverdue(l) {
			l.err = context.DeadlineExceeded
		}
	})
	return l.err
}

// Value hides the inner context from the package context. Otherwise derived
// contexts would take their error from that one, which is always Canceled.
func (l *timeLimit) Value(key any) any {
	if value := l.Context.Value(key); value != any(l.Context) {
		return value
	}
	return nil
}

// isOverdue looks at the clock, which is ahead of the timer after a pause.
func isOverdue(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ok && !time.Now().Before(deadline)
}

func (ms *membership) dispatch(x *item, givenAt time.Time) {
	switch x.Op {
	case "event":
		if result, isKnown := ms.events.adopt(x, givenAt); !isKnown {
			ms.start(ms.newJob(x, givenAt))
		} else if result != nil {
			go ms.send(*result)
		}
	case "call":
		ms.start(ms.newJob(x, givenAt))
	case "cancel":
		ms.calls.cancel(x.Call)
	}
}

func (m *member) start(j *job) {
	p := j.pool
	starts, dropped := p.add(j)
	for _, old := range dropped {
		old.drop()
	}
	if starts {
		m.spawn(func() {
			for ; j != nil; j = p.next() {
				j.run()
			}
		})
	}
}

func (j *job) drop() {
	j.pool.finish(j, nil)
	if j.ms.ctx.Err() == nil {
		j.ms.client.report(fmt.Errorf("eventd: member %s dropped %s, which "+
			"has waited too long for a handler", j.ms.ID, j.name()))
	}
}

// reports leaves out a caller's mistake, a postponement, and a panic, which
// guard has reported.
func (j *job) reports(f *Failure) bool {
	if f.Code == "panic" {
		return false
	}
	if j.Op == "call" {
		return f.Status >= 500
	}
	return f.RetryAfter <= 0 || f.Status != 500
}

func (j *job) run() {
	ms, handle := j.ms, j.ms.handleCall
	if j.ctx.Err() != nil || isOverdue(j.ctx) {
		j.drop()
		return
	}
	if j.Op == "event" {
		handle = ms.handleEvent
		// If it has waited here, it still needs its whole time.
		if j.TimeoutMs > 0 && time.Since(j.givenAt) > j.timeout()/10 {
			_ = j.progress(message{Op: "progress"}) // j.ctx has the error.
		}
	}
	result, failure, stack := handle(j.ctx, j.item)
	isOver := isOverdue(j.ctx) || ms.ctx.Err() != nil ||
		j.Op == "call" && j.ctx.Err() != nil
	switch {
	case isOver && failure == nil:
		ms.client.report(fmt.Errorf("eventd: %s has ended too late, after its "+
			"timeout or a cancellation", j.name()))
	case isOver:
		ms.client.report(fmt.Errorf("eventd: %s has failed too late, after "+
			"its timeout or a cancellation: %w%s", j.name(), failure, stack))
		j.pool.finish(j, nil) // eventd has ended it already.
		return
	case failure != nil && j.reports(failure):
		ms.client.report(fmt.Errorf("eventd: %s: %w%s", j.name(), failure, stack))
	}
	result = result.failedWith(failure)
	j.pool.finish(j, &result)
	ms.send(result)
}
