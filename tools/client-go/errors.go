// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Error is a refusal by eventd, or a request that got no answer. For errors.Is,
// two of them are the same if they have the same Name.
type Error struct {
	Name   string // As in eventd's list of errors, such as "not_found".
	Status int    // The HTTP status, or 0 if no node has answered.
	Detail string
	Reason string // Why a member is gone: "replaced", "deleted" and others.
	Member string // The member that has failed a call.
	Err    error  // The cause, if there is one.
}

// The errors that programs ask for most often.
var (
	// ErrUnreachable means that no node has carried the request out.
	ErrUnreachable = &Error{Name: "unreachable"}
	// ErrOutcomeUnknown means that the request may have been carried out.
	ErrOutcomeUnknown = &Error{Name: "outcome-unknown"}
	// ErrReplyTimeout means that no member has answered in time. The member may
	// still carry the call out. It is also a context.DeadlineExceeded.
	ErrReplyTimeout = &Error{Name: "reply-timeout"}
	// ErrNoResponders means that no member has got the call.
	ErrNoResponders = &Error{Name: "no-responders"}
	// ErrNoMembers is the same for a call to all.
	ErrNoMembers = &Error{Name: "no-members"}
	// ErrHandler means that a member has failed. It wraps a *Failure.
	ErrHandler = &Error{Name: "handler-error"}
	// ErrNotScheduled means that a node is too old for events for later. It has
	// stored them, and delivers them now.
	ErrNotScheduled = &Error{Name: "not_scheduled"}
	// ErrConditionFailed means that PublishIf has stored nothing, because a
	// conflicting event came first. It wraps a *Conflict.
	ErrConditionFailed = &Error{Name: "condition_failed"}
	// ErrIDReused means that nothing was stored, because another event has the
	// same source and ID. It wraps a *Conflict, unless both are in one batch.
	ErrIDReused = &Error{Name: "id_reused"}
	// ErrFenced means that another process has joined with the member's ID.
	ErrFenced = &Error{Name: "fenced"}
	// ErrNotFound means that there is no such channel, group or member.
	ErrNotFound = &Error{Name: "not_found"}
	// ErrUnauthorized means that there is no valid token.
	ErrUnauthorized = &Error{Name: "unauthorized"}
	// ErrForbidden means that no role allows the request.
	ErrForbidden = &Error{Name: "forbidden"}
)

// OnError gets each of these at most once from a Read or Follow, which goes on.
// So it does from PublishIf and History, but that fails if it would lack events.
var (
	// ErrFilter means that the filter has failed on events, which are left out.
	ErrFilter = &Error{Name: "filter-error"}
	// ErrFilterWarning means that the filter is probably a mistake.
	ErrFilterWarning = &Error{Name: "filter-warning"}
	// ErrRemoved means that retention has removed events since the time in From.
	ErrRemoved = &Error{Name: "removed"}
)

func (e *Error) Error() string {
	text := "eventd: " + e.Name
	if e.Detail != "" {
		text += ": " + e.Detail
	}
	if e.Err != nil && e.Status == 0 {
		text += ": " + strings.TrimPrefix(e.Err.Error(), "eventd: ")
	}
	return text
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Is reports whether target is an *Error with the same name.
func (e *Error) Is(target error) bool {
	other, ok := target.(*Error)
	return ok && other.Name == e.Name
}

// Failure is the typed error of a handler. The caller of a method gets its Code
// and Message, and finds them with errors.As.
type Failure struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	// Status is 400 to 599, and 500 by default. For an event it means what it
	// does from a webhook: 400 gives the event up at once.
	Status int `json:"-"`
	// RetryAfter brings an event back after that time, while the others go on.
	// With the status 429 or 503, they may pause, too.
	RetryAfter time.Duration `json:"-"`
}

func (f *Failure) Error() string {
	if f.Code == "" {
		return f.Message
	}
	return f.Code + ": " + f.Message
}

// failureOf returns what eventd is told about the error of a handler.
func failureOf(err error) *Failure {
	made := Failure{Code: "error", Message: err.Error()}
	var nested *Error
	var own *Failure
	if errors.As(err, &nested) {
		// A code such as "unknown_method" is about the handler's own call.
		made.Code = nested.Name
	} else if errors.As(err, &own) {
		made = *own
	}
	if made.Status < 400 || made.Status > 599 {
		made.Status = 500
	}
	made.Message = shortened(made.Message)
	return &made
}

// stackOf returns the lines that an error adds to its text with %+v. Go's own
// errors have none, but packages that record a stack print it that way.
func stackOf(err error) string {
	for ; err != nil; err = errors.Unwrap(err) {
		if long := fmt.Sprintf("%+v", err); long != err.Error() {
			return "\n" + long
		}
	}
	return ""
}

func shortened(text string) string {
	const bytesMax = 4 << 10
	if len(text) <= bytesMax {
		return text
	}
	return strings.ToValidUTF8(text[:bytesMax], "") + "..."
}

func invalid(format string, values ...any) *Error {
	detail := fmt.Sprintf(format, values...)
	return &Error{Name: "invalid_request", Detail: detail}
}

// errorOf reads an answer whose status is not 2xx.
func errorOf(status int, body []byte) *Error {
	var p struct {
		Type, Detail, Reason, Member, Code, Message string
		Offset                                      json.Number
	}
	isJSON := json.Unmarshal(body, &p) == nil
	e := &Error{"http_error", status, p.Detail, p.Reason, p.Member, nil}
	if !isJSON || !strings.HasPrefix(p.Type, "/errors/") {
		// A proxy has answered, or eventd in the way of Kubernetes.
		known := map[int]*Error{401: ErrUnauthorized, 403: ErrForbidden}
		if same := known[status]; same != nil {
			e.Name = same.Name
		}
		e.Reason = ""
		e.Detail = strings.TrimSpace(fmt.Sprintf("%d %s %.200s",
			status, http.StatusText(status), body))
		return e
	}
	switch e.Name = strings.TrimPrefix(p.Type, "/errors/"); e.Name {
	case ErrHandler.Name:
		e.Err = &Failure{Code: p.Code, Message: p.Message}
	case ErrReplyTimeout.Name:
		e.Err = context.DeadlineExceeded
	case ErrConditionFailed.Name, ErrIDReused.Name:
		if offset, err := p.Offset.Int64(); err == nil {
			e.Err = &Conflict{offset}
		}
	}
	return e
}

// statusOf returns the HTTP status of an error, or 0.
func statusOf(err error) int {
	var e *Error
	if errors.As(err, &e) {
		return e.Status
	}
	return 0
}
