// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"encoding/json"
	"log"
	"time"

	"eventd.dev/eventd/internal/alone"
)

func init() { alone.Run = runAlone }

func runAlone(ctx context.Context, options any, text []byte) (sent [][]byte) {
	var x item
	if err := json.Unmarshal(text, &x); err != nil {
		panic(err) // eventdtest has written it.
	}
	ms := &membership{ctx: ctx, outbox: make(chan message), member: &member{
		Member: options.(Member), events: newPool(1, 0), calls: newPool(1, 0),
		client: &Client{report: func(err error) { log.Print(err) }},
	}}
	ms.keepContact(time.Now().Add(24 * time.Hour))
	defer ms.contact.end()
	j, done := ms.newJob(&x, time.Now()), make(chan struct{})
	go func() {
		defer close(done)
		j.run()
	}()
	for {
		select {
		case m := <-ms.outbox:
			if ctx.Err() == nil && !isOverdue(j.ctx) {
				text, _ := json.Marshal(m) // Its parts are JSON already.
				sent = append(sent, text)
			}
		case <-done:
			return sent
		}
	}
}
