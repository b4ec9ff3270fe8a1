// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

// answerBytesMax is above the 64 MiB that can be open in a group, in base64.
const answerBytesMax = 128 << 20

var errSilent = errors.New("the node is silent")

// request is what one attempt sends to one node.
type request struct {
	method, path string
	body         []byte
	header       http.Header
	// patience is for how long the node may be silent.
	patience time.Duration
	// isCall ends the patience once there is a connection. A call cannot go to
	// another node after that, so it waits for its deadline.
	isCall bool
	// once forbids a repeat after an attempt that may have worked.
	once bool
}

// response is an answer whose body may still be on its way. Only the time in
// Read counts as silence, so a slow reader does not lose its connection.
type response struct {
	*http.Response
	patience time.Duration
	watchdog *time.Timer
	cancel   context.CancelFunc
	isSilent atomic.Bool
}

func (r *response) giveUp() {
	r.isSilent.Store(true)
	r.cancel()
}

func (r *response) Read(into []byte) (int, error) {
	r.watchdog.Reset(r.patience)
	defer r.watchdog.Stop()
	n, err := r.Body.Read(into)
	if err != nil && r.isSilent.Load() {
		err = errSilent
	}
	return n, err
}

func (r *response) close() {
	r.Body.Close()
	r.cancel()
}

// readAll returns the body, and closes it.
func (r *response) readAll() ([]byte, error) {
	defer r.close()
	body, err := io.ReadAll(io.LimitReader(r, answerBytesMax+1))
	if len(body) > answerBytesMax {
		return nil, errors.New("the answer has more than 128 MiB")
	}
	return body, err
}

// broken returns the error for an exchange with a node that ended too early.
func broken(n *node, wasSent bool, cause error) *Error {
	name := ErrUnreachable.Name
	if wasSent {
		name = ErrOutcomeUnknown.Name
	}
	return &Error{Name: name, Detail: n.base, Err: cause}
}

func (c *Client) httpRequest(
	ctx context.Context, n *node, r request,
) (*http.Request, *Error) {
	out, err := http.NewRequestWithContext(
		ctx, r.method, n.base+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, invalid("%v", err)
	}
	out.Header.Set("User-Agent", "eventd-go")
	if r.body != nil {
		out.Header.Set("Content-Type", "application/json")
	}
	for name, values := range r.header {
		out.Header[name] = values
	}
	if c.token != nil {
		token, err := c.token(ctx)
		if err == nil {
			token, err = parseToken([]byte(token))
		}
		if err != nil {
			err = fmt.Errorf("cannot get the token: %w", err)
			return nil, &Error{Name: ErrUnauthorized.Name, Err: err}
		}
		out.Header.Set("Authorization", "Bearer "+token)
	}
	return out, nil
}

// open sends a request, and returns when the head of any answer is there. It
// follows no redirect, so the token goes to no other host.
func (c *Client) open(
	ctx context.Context, n *node, r request,
) (*response, *Error) {
	ctx, cancel := context.WithCancel(ctx)
	out, failure := c.httpRequest(ctx, n, r)
	if failure != nil {
		cancel()
		return nil, failure
	}
	in := &response{patience: r.patience, cancel: cancel}
	in.watchdog = time.AfterFunc(r.patience, in.giveUp)
	defer in.watchdog.Stop()
	var wasSent atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		// net/http asks for a second connection for a POST only if it has
		// written nothing to the first.
		GetConn: func(string) { wasSent.Store(false) },
		GotConn: func(httptrace.GotConnInfo) {
			wasSent.Store(true)
			if r.isCall {
				in.watchdog.Stop()
			}
		},
	})
	var err error
	in.Response, err = c.transport.RoundTrip(out.WithContext(ctx))
	if err != nil {
		cancel()
		if in.isSilent.Load() {
			err = errSilent
		}
		return nil, broken(n, wasSent.Load(), err)
	}
	c.nodes.heard(n)
	return in, nil
}

// answer is a whole response.
type answer struct {
	header http.Header
	body   []byte
}

// fetch makes one attempt. If the status is not 2xx, it returns both the answer
// and an error.
func (c *Client) fetch(
	ctx context.Context, n *node, r request,
) (answer, *Error) {
	in, failure := c.open(ctx, n, r)
	if failure != nil {
		return answer{}, failure
	}
	return in.finish(n)
}

func (r *response) finish(n *node) (answer, *Error) {
	body, err := r.readAll()
	if err != nil {
		return answer{}, broken(n, true, err)
	}
	if r.StatusCode/100 != 2 {
		return answer{r.Header, body}, errorOf(r.StatusCode, body)
	}
	return answer{r.Header, body}, nil
}

// decode reads an answer of eventd's own.
func (a answer) decode(into any) *Error {
	if err := json.Unmarshal(a.body, into); err != nil {
		return badAnswer(err)
	}
	return nil
}

func badAnswer(cause error) *Error {
	const detail = "this is not an answer of eventd"
	return &Error{Name: "invalid_answer", Detail: detail, Err: cause}
}
