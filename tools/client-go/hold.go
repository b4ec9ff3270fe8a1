// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// hold is a context that ends unless it is extended, as for one run of OnHold.
type hold struct {
	context.Context
	cancel context.CancelFunc
	fence  uint64
	until  atomic.Pointer[time.Time]
	timer  *time.Timer
}

func newHold(ctx context.Context, fence uint64, until time.Time) *hold {
	h := &hold{fence: fence}
	h.Context, h.cancel = context.WithCancel(ctx)
	h.until.Store(&until)
	h.timer = time.AfterFunc(time.Until(until), h.cancel)
	return h
}

// Err looks at the clock, because a process that was paused may get here before
// its timer does.
func (h *hold) Err() error {
	if !time.Now().Before(*h.until.Load()) {
		h.cancel()
	}
	return h.Context.Err()
}

func (h *hold) extend(until time.Time) {
	h.until.Store(&until)
	h.timer.Reset(time.Until(until))
}

func (h *hold) end() {
	h.timer.Stop()
	h.cancel()
}

// holdKeeper has the current hold of a membership.
type holdKeeper struct {
	mutex       sync.Mutex
	current     *hold
	hasResigned bool
}

func (k *holdKeeper) release() {
	if k.current != nil {
		k.current.end()
		k.current = nil
	}
}

// updateHold takes the news of a take. The fence is 0 for a standby.
func (ms *membership) updateHold(fence uint64, until time.Time) {
	k := &ms.hold
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if h := k.current; h != nil && h.fence == fence && h.Err() == nil {
		h.extend(until)
		return
	}
	k.release()
	if fence == 0 || ms.OnHold == nil || k.hasResigned {
		return
	}
	// Two runs never overlap. If the last is still there, a later take starts
	// the next one.
	if !isClosed(ms.lastHold) {
		return
	}
	h, done := newHold(ms.ctx, fence, until), make(chan struct{})
	k.current, ms.lastHold = h, done
	ms.spawn(func() {
		defer close(done)
		if h.Err() != nil {
			return
		}
		err := ms.guard("OnHold", func() error {
			ms.OnHold(h, fence)
			return nil
		})
		if err != nil {
			// Otherwise the member would keep the role, and do nothing.
			err = fmt.Errorf("eventd: OnHold of member %s: %w", ms.ID, err)
			ms.fault.Store(&err)
			ms.end()
		}
	})
}

// resign ends the hold for good. The channel closes when OnHold has returned.
func (ms *membership) resign() <-chan struct{} {
	ms.hold.mutex.Lock()
	defer ms.hold.mutex.Unlock()
	ms.hold.hasResigned = true
	ms.hold.release()
	return ms.lastHold
}

func isClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}
