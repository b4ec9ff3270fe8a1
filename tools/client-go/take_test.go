// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"strings"
	"testing"
	"time"
)

// played is a node whose takes the test answers. It fences the delivery "old".
type played struct {
	t     *testing.T
	takes chan playedTake
	acks  chan message
	logs  chan string
}

type playedTake struct {
	url.Values
	reply chan string // The items, or "400".
}

func (p *played) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	items := ""
	if strings.HasSuffix(r.URL.Path, "take") {
		take := playedTake{r.URL.Query(), make(chan string, 1)}
		p.takes <- take
		select {
		case items = <-take.reply:
		case <-r.Context().Done():
		}
	}
	var batch []message
	_ = json.NewDecoder(r.Body).Decode(&batch) // Only an ack has a list.
	for _, m := range batch {
		op := map[bool]string{true: "error", false: "acked"}
		items += fmt.Sprintf(`,{"op":%q}`, op[m.Delivery == "old"])
		p.acks <- m
	}
	if items == "400" {
		w.WriteHeader(400)
	}
	fmt.Fprintf(w, `{"items":[%s]}`, strings.TrimPrefix(items, ","))
}

func play(t *testing.T, m Member) *played {
	p := &played{t, make(chan playedTake, 99), make(chan message, 99),
		make(chan string, 99)}
	server := httptest.NewServer(p)
	c, _ := New(Config{URLs: []string{server.URL},
		OnError: func(err error) { p.logs <- err.Error() }})
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(func() { stop(); server.Close() })
	m.Lease, m.DrainTimeout = 10*time.Minute, 1
	go c.Group("n/g").Join(ctx, m)
	return p
}

func next[T any](t *testing.T, from <-chan T) (x T) {
	t.Helper()
	select {
	case x = <-from:
	case <-time.After(time.Minute):
		t.Fatal("nothing came for a minute")
	}
	return x
}

// take answers takes without items, until one has these numbers.
func (p *played) take(events, busy string) playedTake {
	p.t.Helper()
	for i := 0; i < 10000; i++ {
		x := next(p.t, p.takes)
		if x.Get("events") == events && x.Get("busy") == busy {
			return x
		}
		x.reply <- ""
	}
	p.t.Fatalf("no take has events=%s and busy=%s", events, busy)
	return playedTake{}
}

func jobItem(delivery, name string, timeoutMs int) string {
	return fmt.Sprintf(`{"op":"event","delivery":%q,"job":%q,"timeoutMs":%d,
		"event":{"specversion":"1.0","id":%[2]q}}`, delivery, name, timeoutMs)
}

// held plays for a member whose handlers each wait for a value in release.
func held(
	t *testing.T, m Member,
) (_ *played, begun chan context.Context, release chan bool) {
	begun, release = make(chan context.Context, 9), make(chan bool, 9)
	m.OnEvent = func(ctx context.Context, _ *Delivery) error {
		begun <- ctx
		<-release
		return nil
	}
	return play(t, m), begun, release
}

func TestAHandlerIsNotFreeUntilItReturns(t *testing.T) {
	p, begun, release := held(t, Member{Parallel: 1, Prefetch: 100})
	first := next(t, p.takes)
	same(t, first.Get("events")+first.Get("calls"), "10")
	first.reply <- jobItem("d", "j", 1000)
	derived, cancel := context.WithCancel(next(t, begun))
	defer cancel()
	next(t, derived.Done())
	same(t, derived.Err(), context.DeadlineExceeded)
	replaced := p.take("0", "")
	release <- true
	same(t, strings.Contains(next(t, p.logs), "j has ended too late"), true)
	newer := p.take("1", "")
	// Only the answer of the newer take counts.
	replaced.reply <- jobItem("lost", "k", 60000)
	newer.reply <- jobItem("next", "l", 60000)
	p.take("0", "l")
}

func TestARunningJobAdoptsItsNewDelivery(t *testing.T) {
	p, begun, release := held(t, Member{Parallel: 2})
	p.take("2", "").reply <- jobItem("old", "j", 60000)
	ctx := next(t, begun)
	p.take("1", "j").reply <- jobItem("new", "j", 600000)
	p.take("1", "j")
	deadline, _ := ctx.Deadline()
	same(t, time.Until(deadline) > time.Minute, true)
	release <- true
	same(t, next(t, p.acks), message{Op: "ack", Delivery: "new"})
	same(t, len(begun), 0)
}

func TestAFencedResultIsSentAgainAndThenForgotten(t *testing.T) {
	p, begun, release := held(t, Member{Parallel: 1})
	release <- true
	p.take("1", "").reply <- jobItem("old", "j", 60000)
	same(t, next(t, p.acks).Delivery, "old")
	same(t, strings.Contains(next(t, p.logs), "refused"), true)
	p.take("1", "j").reply <- jobItem("new", "j", 60000)
	same(t, next(t, p.acks), message{Op: "ack", Delivery: "new"})
	p.take("1", "")
	same(t, len(begun), 1)
}

func TestAnOlderNodeGetsOnlyMax(t *testing.T) {
	p, _, _ := held(t, Member{Parallel: 3})
	p.take("3", "").reply <- "400"
	p.take("", "").reply <- jobItem("d", "j", 60000)
	same(t, p.take("", "").Get("max"), "2")
}

func TestAHandlerThatDoesNotReturnHasFailed(t *testing.T) {
	for _, end := range []func(){runtime.Goexit, func() { panic(nil) }} {
		end := end
		serve := func(context.Context, any) (any, error) {
			end()
			return nil, nil
		}
		p := play(t, Member{Parallel: 1, Methods: Methods{"": Method(serve)},
			OnEvent: func(ctx context.Context, _ *Delivery) error {
				_, err := serve(ctx, nil)
				return err
			}})
		p.take("1", "").reply <- jobItem("d", "j", 60000) +
			`,{"op":"call","call":"c","timeoutMs":60000}`
		same(t, next(t, p.acks).Status+next(t, p.acks).Status, 1000)
		p.take("1", "")
	}
}

func TestProgressMovesTheDeadlineAndNamesTheLatestDelivery(t *testing.T) {
	p, begun, _ := held(t, Member{Parallel: 2})
	p.take("2", "").reply <- jobItem("first", "j", 60000)
	ctx := next(t, begun)
	p.take("1", "j").reply <- jobItem("new", "j", 600000)
	p.take("1", "j")
	before, _ := ctx.Deadline()
	same(t, Progress(ctx, 1), nil)
	after, _ := ctx.Deadline()
	same(t, after.After(before), true)
	same(t, next(t, p.acks),
		message{Op: "progress", Call: "new", Data: []byte("1")})
}
