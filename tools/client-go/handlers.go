// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime/debug"
)

// Delivery is an event that a member has to handle. It can come more than once.
type Delivery struct {
	Event
	Subscription string
	Attempt      int    // The first is 1.
	Fence        uint64 // Only from an exclusive Subscription.
	// The event's position. Offsets are comparable within one epoch and
	// partition. Partition is 0 unless the channel is in an engine.
	Epoch     string
	Offset    int64
	Partition int
	// Reply is for the handler to set. It goes to the Subscription's reply.
	Reply *Event
	// Trace is the W3C trace context of this attempt, or nil. It has the key
	// "traceparent", and perhaps "tracestate". OpenTelemetry extracts it from
	// propagation.MapCarrier(d.Trace).
	Trace map[string]string
}

// Events are the handlers of a member, by the type of the event.
type Events map[string]func(context.Context, *Delivery) error

// Handler answers a call with something that becomes JSON. Its context ends at
// the caller's deadline, when the caller leaves, with the membership, or when no
// node has served the member for a lease. Progress moves the deadline.
type Handler func(ctx context.Context, args json.RawMessage) (any, error)

// Methods are the handlers of a member, by name.
type Methods map[string]Handler

// Method makes a Handler of a typed function. If the arguments do not decode
// into an A, the call fails with the code "invalid_argument".
func Method[A, R any](serve func(context.Context, A) (R, error)) Handler {
	return func(ctx context.Context, text json.RawMessage) (any, error) {
		var args A
		if len(text) > 0 {
			if err := json.Unmarshal(text, &args); err != nil {
				return nil, badArgument(err.Error())
			}
		}
		return serve(ctx, args)
	}
}

func badArgument(why string) *Failure {
	return &Failure{Code: "invalid_argument", Message: why, Status: 400}
}

// CallInfo describes the call that a handler is answering.
type CallInfo struct {
	Method     string
	Fence      uint64 // Only for a call to the holder.
	KeptNumber uint64 // Only for a kept call. A newer one has a higher number.
}

type jobKey struct{}

// CallOf returns the call that a handler's context belongs to.
func CallOf(ctx context.Context) CallInfo {
	if j, ok := ctx.Value(jobKey{}).(*job); ok && j.Op == "call" {
		return j.CallInfo
	}
	return CallInfo{}
}

// progressBytesMax is the limit of eventd.
const progressBytesMax = 4 << 10

// Progress tells eventd that the handler with this context is still working.
// The event or call gets its whole timeout again, up to ten in all, and the
// context's deadline moves. A caller can see data, which may be nil.
//
// It fails if the context has ended, or if data does not become JSON of at most
// 4 KiB. It blocks only while thousands of results are not sent yet. With a
// context that is not a handler's, it sends nothing.
func Progress(ctx context.Context, data any) (err error) {
	report := message{Op: "progress"}
	if data != nil {
		if report.Data, err = json.Marshal(data); err != nil {
			return invalid("the data of Progress: %v", err)
		}
	}
	if len(report.Data) > progressBytesMax {
		return invalid("the data of Progress has more than 4 KiB")
	}
	if j, ok := ctx.Value(jobKey{}).(*job); ok && ctx.Err() == nil {
		return j.progress(report)
	}
	return ctx.Err()
}

// guard turns a panic of the user's code into an error, and reports its stack.
// The code gets a goroutine of its own, because runtime.Goexit would end ours.
func (m *member) guard(what string, run func() error) error {
	ended := make(chan error, 1)
	go func() {
		var err error
		hasReturned := false
		defer func() {
			if cause := recover(); !hasReturned {
				if cause == nil {
					cause = "runtime.Goexit or panic(nil)"
				}
				err = &Failure{Code: "panic", Message: fmt.Sprint(cause)}
				m.client.report(fmt.Errorf("eventd: %s of member %s: %w\n%s",
					what, m.ID, err, debug.Stack()))
			}
			ended <- err
		}()
		err = run()
		hasReturned = true
	}()
	return <-ended
}

// outcome runs a handler, and returns nil, or its failure and any stack.
func (m *member) outcome(
	what string, run func() error,
) (failure *Failure, stack string) {
	// The methods of the error are the user's code, too.
	err := m.guard(what, func() error {
		if err := run(); err != nil {
			failure, stack = failureOf(err), stackOf(err)
		}
		return nil
	})
	if err != nil {
		return failureOf(err), ""
	}
	return failure, stack
}

func (m *Member) deliver(ctx context.Context, d *Delivery) error {
	if handle := m.Events[d.Type]; handle != nil {
		return handle(ctx, d)
	}
	if m.OnEvent != nil {
		return m.OnEvent(ctx, d)
	}
	// The status is final: endless retries would hold up the other types.
	return &Failure{Code: "unknown_type", Status: 422,
		Message: fmt.Sprintf("there is no handler for the type %q", d.Type)}
}

func (ms *membership) handleEvent(
	ctx context.Context, x *item,
) (message, *Failure, string) {
	ack := message{Op: "ack"}
	d := Delivery{
		Subscription: x.Subscription, Attempt: x.Attempt, Fence: x.Fence,
		Epoch: x.Epoch, Offset: x.Offset, Partition: x.Partition,
		Trace: x.trace(),
	}
	failure, stack := ms.outcome("OnEvent", func() error {
		err := d.UnmarshalJSON(x.Event)
		if err == nil {
			err = ms.deliver(ctx, &d)
		}
		if err == nil && d.Reply != nil {
			ack.Reply, err = d.Reply.outgoing()
		}
		return err
	})
	return ack, failure, stack
}

func (ms *membership) handleCall(
	ctx context.Context, x *item,
) (message, *Failure, string) {
	reply := message{Op: "answer", Call: x.Call}
	failure, stack := ms.outcome("method "+x.Method, func() error {
		serve := ms.Methods[x.Method]
		if serve == nil {
			return &Failure{Code: "unknown_method", Status: 404,
				Message: fmt.Sprintf("there is no method %q", x.Method)}
		}
		if x.DataBase64 != nil {
			return badArgument("the arguments are not JSON")
		}
		result, err := serve(ctx, x.Data)
		if err == nil {
			reply.Data, err = json.Marshal(result)
		}
		return err
	})
	return reply, failure, stack
}
