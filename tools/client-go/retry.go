// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"crypto/x509"
	"errors"
	"math/rand"
	"time"
)

const (
	// patienceDefault is for how long a node may be silent at first. It doubles
	// whenever all nodes have failed, so a slow network gets its time, too.
	patienceDefault = 2 * time.Second
	patienceMax     = 30 * time.Second
	// requestTimeDefault is for a request whose context has no deadline.
	requestTimeDefault = 10 * time.Second
	// reportInterval is the time between two reports of failures in a row.
	reportInterval = time.Minute
)

// retrier repeats attempts on one node after the other. Only one goroutine may
// use it at a time.
type retrier struct {
	client   *Client
	patience time.Duration // For the first round.
	pauseMax time.Duration // Between two rounds. The default is 2 s.
	isCall   bool          // Repeat only what no member can have got.
	reports  bool          // Tell OnError of failed attempts.

	hasWorked bool // An attempt has succeeded, so the configuration is right.
	failures  int  // Since the last success.
	refusals  int  // Those of the failures that point to the configuration.

	reportedAt time.Time
}

// attempt sends something to a node, which may be silent for so long.
type attempt func(n *node, patience time.Duration) *Error

// isTransient reports whether another attempt may end differently.
func isTransient(e *Error) bool {
	switch e.Status {
	case 0:
		return e.Err != nil && e.Name != "invalid_answer"
	case 401, 408, 429, 502, 503, 504:
		return true
	}
	return false
}

// mayHaveWorked reports whether a failed request may have had its effect.
func mayHaveWorked(e *Error, isCall bool) bool {
	switch e.Name {
	case "overloaded", "no_space":
		return false
	case "not_leader", "shutting_down":
		// For a call that has begun, eventd answers outcome-unknown instead.
		return !isCall
	}
	if isCall && (e.Status == 408 || e.Status == 429) {
		return true // A proxy may say so after it has passed the call on.
	}
	return e.Status >= 500 || e.Is(ErrOutcomeUnknown)
}

// isCallsEnd reports whether eventd has said how a call has ended.
func isCallsEnd(e *Error) bool {
	return e.Status != 0 && (e.Is(ErrHandler) || e.Is(ErrReplyTimeout) ||
		e.Is(ErrNoResponders) || e.Is(ErrNoMembers) || e.Is(ErrOutcomeUnknown))
}

// isMisconfigured reports whether a token or a certificate was refused.
func isMisconfigured(e *Error) bool {
	return e.Is(ErrUnauthorized) ||
		errors.As(e, new(x509.UnknownAuthorityError)) ||
		errors.As(e, new(x509.HostnameError)) ||
		errors.As(e, new(x509.CertificateInvalidError))
}

func (r *retrier) succeeded() {
	r.hasWorked, r.failures, r.refusals = true, 0, 0
}

// grown doubles a time for each round in which all nodes have failed.
func (r *retrier) grown(first, most time.Duration) time.Duration {
	rounds := r.failures / len(r.client.nodes.all)
	for ; rounds > 0 && first < most; rounds-- {
		first *= 2
	}
	return least(first, most)
}

// run repeats try until it succeeds, fails for good, or ctx ends.
func (r *retrier) run(ctx context.Context, try attempt) error {
	nodes := r.client.nodes
	var last, doubt *Error // doubt is from an attempt that may have worked.
	for ctx.Err() == nil {
		n := nodes.pick()
		if last = try(n, r.grown(r.patience, patienceMax)); last == nil {
			r.succeeded()
			return nil
		}
		if isCallsEnd(last) {
			return last
		}
		if mayHaveWorked(last, r.isCall) {
			doubt = last
		}
		if !isTransient(last) || errors.Is(ctx.Err(), context.Canceled) {
			break
		}
		nodes.failed(n, errors.Is(last, errSilent))
		if r.isCall && doubt != nil || !r.goesOn(ctx, last) {
			break
		}
	}
	if last == nil {
		return &Error{Name: ErrUnreachable.Name, Err: ctx.Err()}
	}
	if r.reports {
		return last
	}
	return verdict(ctx, *last, doubt)
}

// goesOn counts a failure, and pauses. The pause after a whole round grows.
func (r *retrier) goesOn(ctx context.Context, why *Error) bool {
	count := len(r.client.nodes.all)
	r.failures++
	if isMisconfigured(why) {
		// One more turn, because the token may just have been replaced.
		if r.refusals++; r.refusals > count && !r.hasWorked {
			return false
		}
	}
	if r.reports &&
		(r.failures == 1 || time.Since(r.reportedAt) >= reportInterval) {
		r.reportedAt = time.Now()
		r.client.report(&Error{Name: "retrying", Err: why})
	}
	setDefault(&r.pauseMax, 2*time.Second)
	pause := 20 * time.Millisecond
	if r.failures%count == 0 {
		pause = r.grown(pause, r.pauseMax)
	}
	// Go 1.19 gives each process the same numbers unless they are seeded.
	dice := rand.New(rand.NewSource(time.Now().UnixNano()))
	timer := time.NewTimer(pause - time.Duration(dice.Int63n(int64(pause/2))))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return true
}

// verdict returns the error for a request that is given up after last.
func verdict(ctx context.Context, last Error, doubt *Error) *Error {
	if err := ctx.Err(); err != nil && isTransient(&last) {
		if last.Err != nil && !errors.Is(last.Err, err) {
			last.Detail += ": " + last.Err.Error()
		}
		last.Err = err
	}
	// A condition cannot fail if an earlier attempt was stored.
	if doubt == nil || last.Is(ErrOutcomeUnknown) || last.Is(ErrConditionFailed) {
		return &last
	}
	// Not wrapped, so that it is not ErrUnreachable as well.
	last.Detail = last.Name + ": " + last.Detail
	last.Name = ErrOutcomeUnknown.Name
	return &last
}

// do makes a request, and repeats it for at most limit.
func (c *Client) do(
	ctx context.Context, limit time.Duration, r request,
) (a answer, _ error) {
	if _, ok := ctx.Deadline(); !ok {
		limit = requestTimeDefault
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	again := retrier{client: c, patience: c.patience(patienceDefault),
		isCall: r.once}
	err := again.run(ctx, func(n *node, patience time.Duration) (e *Error) {
		r.patience = patience
		a, e = c.fetch(ctx, n, r)
		return e
	})
	return a, err
}

// patience returns how long to wait for a silent node at first. Without another
// node, there is no hurry.
func (c *Client) patience(withChoice time.Duration) time.Duration {
	if len(c.nodes.all) > 1 {
		return withChoice
	}
	return 3 * withChoice
}

func least(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}
