// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Package live tests the client against the nodes and channels that
// tests/e2e/clients/go.test.mjs prepares.
package live

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eventd.dev/eventd"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func is(t *testing.T, err, wanted error) {
	t.Helper()
	if !errors.Is(err, wanted) {
		t.Fatalf("got %v, wanted %v", err, wanted)
	}
}

func same[T any](t *testing.T, got, wanted T) {
	t.Helper()
	if !reflect.DeepEqual(got, wanted) {
		t.Fatalf("got %+v, wanted %+v", got, wanted)
	}
}

func next[T any](t *testing.T, from <-chan T) T {
	t.Helper()
	select {
	case x := <-from:
		return x
	case <-time.After(time.Minute):
		t.Fatal("nothing came for a minute")
		panic("not reached")
	}
}

func connect(t *testing.T, url string) (context.Context, *eventd.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	client, err := eventd.New(
		eventd.Config{URLs: []string{url}, Namespace: "go"})
	check(t, err)
	return ctx, client
}

var nodeURL = os.Getenv("TEST_URL")

func events(kind string, ids ...string) (all []eventd.Event) {
	for _, id := range ids {
		all = append(all, eventd.Event{ID: id, Source: "/test", Type: kind,
			Extensions: map[string]any{"partitionkey": id}})
	}
	return all
}

var errEnough = errors.New("enough")

// read returns so many events, and the position after them.
func read(
	t *testing.T, channel string, options eventd.FollowOptions, count int,
) (all []eventd.Event, last eventd.Position) {
	t.Helper()
	ctx, client := connect(t, nodeURL)
	options.From = "earliest"
	is(t, client.Follow(ctx, channel, options,
		func(e eventd.Event, at eventd.Position) error {
			if all, last = append(all, e), at; len(all) == count {
				return errEnough
			}
			return nil
		}), errEnough)
	return all, last
}

// proxy passes bytes on. While it is mute, it drops the node's answers.
type proxy struct {
	url    string
	isMute atomic.Bool
	muted  chan struct{} // Tells that it has dropped something.
}

func startProxy(t *testing.T) *proxy {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { server.Close() })
	p := &proxy{url: "http://" + server.Addr().String()}
	p.muted = make(chan struct{}, 1)
	go func() {
		for {
			near, err := server.Accept()
			if err != nil {
				return
			}
			go p.serve(near)
		}
	}()
	return p
}

func (p *proxy) serve(near net.Conn) {
	defer near.Close()
	far, err := net.Dial("tcp", strings.TrimPrefix(nodeURL, "http://"))
	if err != nil {
		return
	}
	defer far.Close()
	go func() {
		bytes := make([]byte, 1<<16)
		// After the first loss, this connection stays silent.
		for n, err := far.Read(bytes); err == nil; n, err = far.Read(bytes) {
			if p.isMute.Load() {
				select {
				case p.muted <- struct{}{}:
				default:
				}
				return
			}
			near.Write(bytes[:n])
		}
	}()
	io.Copy(far, near)
}
