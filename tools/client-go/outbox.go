// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"
)

// A batch ends at one of these limits. The first is that of eventd. The second
// is well below its usual limit for a body.
const (
	batchMessagesMax = 2048
	batchBytesMax    = 256 << 10
)

// message is what a member tells eventd, in the form of eventd.v1.
type message struct {
	Op           string          `json:"op"`
	Delivery     string          `json:"delivery,omitempty"`
	Call         string          `json:"call,omitempty"`
	Status       int             `json:"status,omitempty"`
	Message      string          `json:"message,omitempty"`
	RetryAfterMs int64           `json:"retryAfterMs,omitempty"`
	Reply        json.RawMessage `json:"reply,omitempty"`
	Data         json.RawMessage `json:"data,omitempty"`

	job string // Of an ack.
}

// failedWith turns an ack or an answer into a failure, unless that is nil.
func (m message) failedWith(f *Failure) message {
	if f == nil {
		return m
	}
	m.Status, m.Reply, m.Data = f.Status, nil, nil
	if m.Op == "answer" {
		m.Data, _ = json.Marshal(f) // Two strings cannot fail.
		return m
	}
	m.Message = f.Error()
	if f.RetryAfter > 0 {
		m.RetryAfterMs = f.RetryAfter.Milliseconds()
	}
	return m
}

// send waits while the outbox is full.
func (ms *membership) send(m message) {
	select {
	case ms.outbox <- m:
	case <-ms.ctx.Done():
	}
}

// sendAll has one request on its way at a time. What comes meanwhile makes the
// next batch, so a lone message does not wait.
func (ms *membership) sendAll() {
	again := ms.newRetrier()
	again.succeeded() // The join has.
	for {
		var batch []message
		select {
		case m := <-ms.outbox:
			batch = append(batch, m)
		case <-ms.ctx.Done():
			return
		}
		for size := 0; len(ms.outbox) > 0 && len(batch) < batchMessagesMax; {
			last := batch[len(batch)-1]
			size += 100 + len(last.Message) + len(last.Reply) + len(last.Data)
			if size >= batchBytesMax {
				break
			}
			batch = append(batch, <-ms.outbox)
		}
		ms.sendBatch(again, batch)
	}
}

func (ms *membership) sendBatch(again *retrier, batch []message) {
	results, err := ms.post(again, batch)
	status := statusOf(err)
	isRefused := status == 400 || status == 413
	switch first := batch[0]; {
	case err == nil:
		if rest := ms.settle(batch, results); len(rest) > 0 {
			ms.sendBatch(again, rest)
		}
	case ms.ctx.Err() != nil, status == 404, status == 409:
		// The membership is over, and the next take says why.
	case isRefused && len(batch) > 1:
		// One bad message must not take the others with it.
		ms.sendBatch(again, batch[:len(batch)/2])
		ms.sendBatch(again, batch[len(batch)/2:])
	case isRefused && first.Status == 0 &&
		(first.Op == "ack" || first.Op == "answer"):
		ms.client.report(fmt.Errorf("eventd: a handler's result: %w", err))
		ms.sendBatch(again, []message{first.failedWith(failureOf(err))})
	default:
		ms.client.report(fmt.Errorf("eventd: %d results of member %s are "+
			"lost: %w", len(batch), ms.ID, err))
	}
}

// ackResult is what eventd says about one message of a batch.
type ackResult struct {
	Op, Type, Detail string
	Status           int
}

func (ms *membership) post(
	again *retrier, batch []message,
) ([]ackResult, error) {
	var body bytes.Buffer
	out := json.NewEncoder(&body)
	out.SetEscapeHTML(false)
	if err := out.Encode(batch); err != nil {
		return nil, err
	}
	var results struct{ Items []ackResult }
	err := again.run(ms.ctx, func(n *node, patience time.Duration) *Error {
		a, failure := ms.client.fetch(ms.ctx, n, request{
			method: "POST", path: ms.path + "/ack" + ms.lease,
			body: body.Bytes(), patience: patience,
		})
		if failure != nil {
			return failure
		}
		return a.decode(&results)
	})
	return results.Items, err
}

// settle returns the messages that have failed only for now, such as a drain
// during a failover. They are fewer than the batch, so that repeating ends. It
// reports other refusals.
func (ms *membership) settle(
	batch []message, results []ackResult,
) (rest []message) {
	count, detail := 0, ""
	for i, result := range results {
		if isTransient(&Error{Status: result.Status}) && i < len(batch) &&
			len(rest)+1 < len(batch) {
			rest = append(rest, batch[i])
		} else if result.Op == "error" {
			count, detail = count+1, result.Detail
		} else if i < len(batch) && batch[i].job != "" {
			ms.events.forget(batch[i])
		}
	}
	if count > 0 {
		ms.client.report(fmt.Errorf("eventd: %d results of member %s were "+
			"refused, so events may come again: %s", count, ms.ID, detail))
	}
	return rest
}
