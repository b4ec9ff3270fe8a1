// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"math"
	"sync"
	"time"
)

const (
	// A take waits so long for quick handlers, which saves a take for nothing.
	settleTime = 5 * time.Millisecond
	// A pool takes no more jobs ahead than it has finished in about this time.
	aheadTime = 250 * time.Millisecond
	// A take may name so many jobs as busy.
	busyMax = 128
	// A result that eventd has not confirmed is kept in case its job comes
	// again. Beyond these limits, that job runs again.
	resultsMax = 2048
	resultTime = time.Minute
)

// pool has the events or the calls of a member, from the take to the result.
type pool struct {
	handlers, prefetch int

	mutex   sync.Mutex
	running int // Also counts cancelled handlers that have not returned.
	waiting []*job
	open    map[string]*job       // By key: the jobs that have no result yet.
	results map[string]keptResult // By key.
	hasRoom chan struct{}         // To be closed when there is room again.

	addedAt, finishedAt time.Time
	finished            float64 // A count that fades.
}

type keptResult struct {
	message
	endedAt time.Time
}

func newPool(handlers, prefetch int) *pool {
	return &pool{
		handlers: handlers, prefetch: prefetch,
		open: map[string]*job{}, results: map[string]keptResult{},
	}
}

func (p *pool) finishedLately() float64 {
	age := time.Since(p.finishedAt)
	return p.finished * math.Exp(-age.Seconds()/aheadTime.Seconds())
}

// room returns how many jobs to take. If none, the channel closes when that may
// have changed.
func (p *pool) room() (int, <-chan struct{}) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	ahead := int(math.Min(float64(p.prefetch), p.finishedLately()))
	if room := p.handlers + ahead - p.running - len(p.waiting); room > 0 {
		return room, nil
	}
	p.hasRoom = make(chan struct{})
	return 0, p.hasRoom
}

// settle waits a moment if new jobs have just filled the pool.
func (p *pool) settle() {
	left := settleTime - time.Since(p.addedAt)
	if room, hasRoom := p.room(); room == 0 && left > 0 {
		timer := time.NewTimer(left)
		defer timer.Stop()
		select {
		case <-hasRoom:
		case <-timer.C:
		}
	}
}

// busy returns the jobs that must not start again, here or elsewhere.
func (p *pool) busy() (jobs []string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, j := range p.open {
		if j.Job != "" && len(jobs) < busyMax && j.ctx.Err() == nil {
			jobs = append(jobs, j.Job)
		}
	}
	for key, result := range p.results {
		if time.Since(result.endedAt) > resultTime {
			delete(p.results, key)
		} else if len(jobs) < busyMax {
			jobs = append(jobs, key)
		}
	}
	return jobs
}

// adopt reports whether the pool knows a job that eventd has handed out again.
// If that has ended, it returns the result for the new delivery.
func (p *pool) adopt(x *item, givenAt time.Time) (_ *message, isKnown bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if result, ok := p.results[x.Job]; ok {
		result.Delivery, result.endedAt = x.Delivery, time.Now()
		p.results[x.Job] = result
		return &result.message, true
	}
	j := p.open[x.Job]
	if j == nil || !j.extend(givenAt.Add(x.timeout())) {
		return nil, false
	}
	j.latest, j.latestAt = x, givenAt
	return nil, true
}

// add never blocks, so that polling goes on. It reports whether the caller must
// run the job. Otherwise the job waits, and older ones may have been dropped.
func (p *pool) add(j *job) (starts bool, dropped []*job) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.open[j.key()], p.addedAt = j, time.Now()
	if p.running < p.handlers {
		p.running++
		return true, nil
	}
	// eventd exceeds the credit only if it has taken older jobs back.
	p.waiting = append(p.waiting, j)
	for len(p.waiting) > p.handlers+p.prefetch {
		dropped = append(dropped, p.pop())
	}
	return false, dropped
}

func (p *pool) pop() *job {
	j := p.waiting[0]
	p.waiting[0], p.waiting = nil, p.waiting[1:]
	return j
}

// next returns the next job for a handler, or else counts the handler as free.
func (p *pool) next() *job {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.finished, p.finishedAt = p.finishedLately()+1, time.Now()
	if p.hasRoom != nil {
		close(p.hasRoom)
		p.hasRoom = nil
	}
	if len(p.waiting) > 0 {
		return p.pop()
	}
	p.running--
	return nil
}

// finish ends a job, and addresses its result, if any, to its latest delivery.
func (p *pool) finish(j *job, result *message) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	defer j.cancel()
	if p.open[j.key()] == j {
		delete(p.open, j.key())
	}
	if result == nil {
		return
	}
	result.Delivery, result.job = j.latest.Delivery, j.Job
	// A handler that was cancelled may have left its work half done.
	if j.Job != "" && j.ctx.Err() == nil && len(p.results) < resultsMax {
		p.results[j.Job] = keptResult{*result, time.Now()}
	}
}

// forget drops a result that eventd has confirmed.
func (p *pool) forget(result message) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	delete(p.results, result.job)
}

func (p *pool) cancel(key string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if j := p.open[key]; j != nil {
		j.cancel()
	}
}
