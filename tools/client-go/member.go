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

// Member describes a member of a group. All fields are optional. A handler that
// panics has failed, and the member goes on.
type Member struct {
	// ID is random by default. A member replaces one with the same ID.
	ID string
	// Meta becomes a JSON object that others see.
	Meta any

	// OnEvent handles an event. If it returns nil, the event is acknowledged.
	// Its context ends at the Subscription's timeout, with the membership, or
	// when no node has served the member for a lease. The deadline moves with
	// Progress, and if eventd hands the running job out again after a restart
	// or failover.
	OnEvent func(context.Context, *Delivery) error
	// Events handle their types in the same way. OnEvent gets the other types.
	Events Events
	// Methods answer the calls. The name "" is for calls without a method.
	Methods Methods
	// OnJoin runs after each join, beside the handlers. Its context ends when
	// the membership does.
	OnJoin func(context.Context)
	// OnHold runs when the member becomes the holder. Its context ends as soon
	// as the member cannot be sure of that, or begins to drain. If it panics,
	// the member leaves, and Join fails.
	OnHold func(ctx context.Context, fence uint64)

	// Parallel is how many events are handled at a time. The default is 16.
	Parallel int
	// Prefetch is how many more events may wait in this process. The member
	// takes them only while its handlers are quick, because their timeout runs
	// while they wait. Parallel and Prefetch together are at most 1024.
	Prefetch int
	// Calls is how many calls are handled at a time. The default is 16.
	Calls int

	// Lease is how long the member stays without a sign of life: 1 s to 1 h.
	// The default is 6 s.
	Lease time.Duration
	// Heartbeat is the longest time between two signs of life: at most two
	// thirds of the lease, and by default half. The rest of the lease is the
	// time to find another node.
	Heartbeat time.Duration
	// DrainTimeout is how long a drain may take. The default is 30 s.
	DrainTimeout time.Duration
}

// withDefaults fills in the empty fields, and checks the others.
func (m Member) withDefaults() (Member, error) {
	setDefault(&m.ID, newID()[:16])
	setDefault(&m.Parallel, 16)
	setDefault(&m.Calls, 16)
	setDefault(&m.Lease, 6*time.Second)
	setDefault(&m.Heartbeat, m.Lease/2)
	setDefault(&m.DrainTimeout, 30*time.Second)
	switch {
	case m.Parallel < 1 || m.Parallel > 1024 || m.Calls < 1 || m.Calls > 1024:
		return m, invalid("Parallel and Calls must be 1 to 1024")
	case m.Prefetch < 0 || m.Prefetch > 1024-m.Parallel:
		return m, invalid("Prefetch must be 0 to 1024 less Parallel")
	case m.Lease < time.Second || m.Lease > time.Hour:
		return m, invalid("Lease must be 1 s to 1 h, not %v", m.Lease)
	case m.Heartbeat < 100*time.Millisecond || m.Heartbeat > m.Lease*2/3:
		return m, invalid("Heartbeat must be 100 ms to two thirds of Lease")
	case m.DrainTimeout < 0:
		return m, invalid("DrainTimeout must not be negative")
	}
	if m.OnEvent == nil && len(m.Events) == 0 {
		m.Parallel, m.Prefetch = 0, 0
	}
	if len(m.Methods) == 0 {
		m.Calls = 0
	}
	return m, nil
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// Join is a member of the group until ctx ends. Then it drains: it takes no new
// work, lets the handlers finish, leaves, and returns nil. To drain on a
// signal, get ctx from signal.NotifyContext. Others can drain the member, too.
//
// The member moves to another node if its own fails, and joins again if its
// lease has expired. Join fails if the member is replaced (ErrFenced), if the
// group is deleted (ErrNotFound), if eventd refuses it for good, if OnHold
// panics, or if the drain takes too long (context.DeadlineExceeded).
func (g Group) Join(ctx context.Context, options Member) error {
	if g.err != nil {
		return g.err
	}
	options, err := options.withDefaults()
	if err != nil {
		return err
	}
	id, err := segment(options.ID)
	if err != nil {
		return err
	}
	m := &member{Member: options, client: g.client}
	m.path = g.path + "/members/" + id
	m.lastHold = make(chan struct{})
	close(m.lastHold)
	m.events = newPool(m.Parallel, m.Prefetch)
	m.calls = newPool(m.Calls, 0)
	defer m.stop()
	again := m.newRetrier()
	for {
		ms, err := m.join(ctx, again)
		if ms == nil {
			return err
		}
		hasExpired, err := ms.run(ctx, again)
		if !hasExpired || ctx.Err() != nil {
			return err
		}
		m.client.report(&Error{Name: "joining again", Err: err})
	}
}

// member is what lasts through all memberships of one Join.
type member struct {
	Member
	client        *Client
	path          string
	events, calls *pool
	running       sync.WaitGroup // The goroutines that run the user's code.
	lastHold      chan struct{}  // Closed when the last OnHold has returned.
}

func (m *member) newRetrier() *retrier {
	// The rest of the lease is enough for two silent nodes and a good one.
	spare := least((m.Lease-m.Heartbeat)/3, patienceDefault)
	return &retrier{
		client: m.client, reports: true,
		patience: m.client.patience(spare), pauseMax: least(spare, time.Second),
	}
}

// join returns neither a membership nor an error if ctx ends first.
func (m *member) join(
	ctx context.Context, again *retrier,
) (*membership, error) {
	settings := map[string]any{
		"poll": true, "instance": newID(), "leaseMs": m.Lease.Milliseconds(),
		"credit": m.Parallel + m.Prefetch, "calls": m.Calls,
	}
	if m.Meta != nil {
		settings["meta"] = m.Meta
	}
	body, err := json.Marshal(settings)
	if err != nil {
		return nil, invalid("Meta: %v", err)
	}
	var joined struct{ Lease string }
	var sentAt time.Time
	err = again.run(ctx, func(n *node, patience time.Duration) *Error {
		sentAt = time.Now()
		a, failure := m.client.fetch(ctx, n, request{
			method: "PUT", path: m.path, body: body, patience: patience,
		})
		if failure != nil {
			return failure
		}
		return a.decode(&joined)
	})
	if err == nil {
		return newMembership(ctx, m, joined.Lease, sentAt), nil
	}
	if ctx.Err() != nil {
		return nil, nil
	}
	return nil, err
}

func (m *member) spawn(run func()) {
	m.running.Add(1)
	go func() {
		defer m.running.Done()
		run()
	}()
}

// stop gives cancelled handlers a second to return.
func (m *member) stop() {
	done := make(chan struct{})
	go func() {
		m.running.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(time.Second):
		m.client.report(fmt.Errorf("eventd: a handler of member %s is still "+
			"running, although its context has ended", m.ID))
	}
}
