// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func same[T any](t *testing.T, got, wanted T) {
	t.Helper()
	if !reflect.DeepEqual(got, wanted) {
		t.Errorf("got %+v, wanted %+v", got, wanted)
	}
}

func TestEventsSurviveJSON(t *testing.T) {
	for media, data := range map[string]string{
		jsonType: `{"a": "<"}`, "application/ld+json": `"a"`,
		"text/plain": "a\n\"", "": "\x00\xff",
	} {
		sent := Event{ID: "1", Source: "/a", Type: "a", Data: []byte(data),
			DataContentType: media, Time: time.Unix(1, 2).UTC(),
			Extensions: map[string]any{"n": int32(1), "b": true, "s": "x"}}
		var got Event
		same(t, sent.ToSDK(&got), nil)
		same(t, got, sent)
	}
	_, err := Event{Extensions: map[string]any{"id": "1"}}.MarshalJSON()
	same(t, err != nil, true)
}

// sdkEvent writes data of a type with +json as a string, as the SDK does.
type sdkEvent struct{}

func (sdkEvent) Data() []byte { return []byte("{}") }
func (sdkEvent) MarshalJSON() ([]byte, error) {
	return []byte(`{"specversion":"1.0","time":"2016-12-31t23:59:60z",
		"datacontenttype":"application/ld+json","data":"{}"}`), nil
}

func TestFromSDKTakesTheBytesOfTheData(t *testing.T) {
	e, err := FromSDK(sdkEvent{})
	same(t, err, nil)
	same(t, string(e.Data), "{}")
}

func TestFilesMayHaveAnyEncoding(t *testing.T) {
	for _, text := range []string{"ab\n", "\ufeffab\r\n", "\xff\xfea\x00b\x00",
		"\xfe\xff\x00a\x00b", "a\x00b\x00"} {
		token, _ := parseToken(toUTF8([]byte(text)))
		same(t, token, "ab")
	}
}

func TestBadInputIsRefused(t *testing.T) {
	token := func(context.Context) (string, error) { return "a", nil }
	for _, config := range []Config{
		{URLs: []string{"ftp://a"}}, {URLs: []string{"http://a:b@c"}},
		{URLs: []string{"http://example.com"}, Token: token},
		{URLs: []string{"example.com:80"}, Token: token}, {URLs: []string{""}},
		{TokenFile: "missing"}, {TokenFile: "go.mod"}, {CAFile: "go.mod"},
		{Kubeconfig: "go.mod"},
	} {
		_, err := New(config)
		same(t, err != nil, true)
	}
	c, _ := New(Config{})
	for _, name := range []string{"", "a/", "../a", "a/b/c"} {
		same(t, c.Group(name).err != nil, true)
	}
	same(t, c.Group("a?b").path, "/v1/namespaces/default/groups/a%3Fb")
	for _, m := range []Member{{Parallel: -1}, {Prefetch: 1024}, {Lease: 3},
		{Heartbeat: 5 * time.Second}} {
		_, err := m.withDefaults()
		same(t, err != nil, true)
	}
}

func TestATimeThatIsNotSetIsRefused(t *testing.T) {
	c, _ := New(Config{URLs: []string{"127.0.0.1:1"}})
	_, err := c.PublishAt(context.Background(), "n/c", time.Time{})
	same(t, err, error(invalid("the time is not set")))
}

type tracedError struct{}

func (tracedError) Error() string { return "boom" }

func (tracedError) Format(out fmt.State, _ rune) {
	fmt.Fprint(out, "boom")
	if out.Flag('+') {
		fmt.Fprint(out, " at work.go:7")
	}
}

func TestTheStackOfAWrappedErrorIsFound(t *testing.T) {
	same(t, stackOf(fmt.Errorf("a: %w", tracedError{})), "\nboom at work.go:7")
	same(t, stackOf(fmt.Errorf("a: %w", &Failure{Message: "b"})), "")
}

func TestAnUnfinishedBlockIsDropped(t *testing.T) {
	var ids []string
	in := strings.NewReader("id: 1\ndata: a\n\n:\n\nid: 2\ndata: b\n")
	err := readBlocks(in, func(b block) bool {
		ids = append(ids, b.id)
		return true
	})
	same(t, err, io.EOF)
	same(t, ids, []string{"1", ""})
}

func TestACallIsRepeatedOnlyIfNoMemberHasGotIt(t *testing.T) {
	for _, row := range []struct {
		status int
		name   string
		wanted error
	}{
		{503, "not_leader", nil}, {401, "unauthorized", nil},
		{429, "overloaded", nil},
		{408, "", ErrOutcomeUnknown}, {429, "", ErrOutcomeUnknown},
		{503, "no-responders", ErrNoResponders},
		{503, "timeout", ErrOutcomeUnknown},
		{500, "internal", ErrOutcomeUnknown},
		{504, "reply-timeout", context.DeadlineExceeded},
		{0, "a broken connection", ErrOutcomeUnknown},
		{307, "moved", &Error{Name: "moved"}},
	} {
		var count atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(
			func(w http.ResponseWriter, _ *http.Request) {
				if count.Add(1) > 1 {
					return
				}
				if row.status == 0 {
					panic(http.ErrAbortHandler)
				}
				w.Header().Set("Location", "/other")
				w.WriteHeader(row.status)
				if row.name != "" { // Otherwise it is a proxy.
					fmt.Fprintf(w, `{"type":"/errors/%s"}`, row.name)
				}
			}))
		c, _ := New(Config{URLs: []string{server.URL}})
		_, err := Call[any](context.Background(), c.Group("g").Any(), "m", 1)
		if !errors.Is(err, row.wanted) || (count.Load() == 1) != (err != nil) {
			t.Errorf("%s: %d requests, %v", row.name, count.Load(), err)
		}
		server.Close()
	}
}

func TestFailuresInARowAreReportedSeldom(t *testing.T) {
	count := 0
	c, _ := New(Config{OnError: func(error) { count++ }})
	r := retrier{client: c, reports: true, pauseMax: time.Millisecond}
	fail := func(wanted int) {
		for i := 0; i < 5; i++ {
			r.goesOn(context.Background(), ErrUnreachable)
		}
		same(t, count, wanted)
	}
	fail(1)
	r.reportedAt = r.reportedAt.Add(-reportInterval)
	fail(2)
	r.succeeded()
	fail(3)
}

func TestBadDataIsRefusedForGood(t *testing.T) {
	err := Event{Data: []byte(`"a"`)}.DataAs(new(int))
	same(t, failureOf(fmt.Errorf("my job: %w", err)).Status, 400)
}

func TestAnEventThatHasTimedOutIsNotAcknowledged(t *testing.T) {
	c, _ := New(Config{OnError: func(error) {}})
	m := &member{client: c, events: newPool(1, 0)}
	runs := 0
	m.OnEvent = func(ctx context.Context, _ *Delivery) error {
		runs++
		<-ctx.Done()
		return ctx.Err()
	}
	ms := newMembership(context.Background(), m, "1", time.Now())
	defer ms.end()
	ms.keepContact(time.Now().Add(time.Minute))
	x := item{Op: "event", TimeoutMs: 500}
	x.Event = []byte(`{"specversion":"1.0"}`)
	for _, age := range []time.Duration{0, time.Second} {
		ms.dispatch(&x, time.Now().Add(-age))
		m.running.Wait()
	}
	same(t, runs, 1)
	same(t, len(ms.outbox), 0)
}

func TestATokenStaysWithItsServer(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubeconfig")
	write := func(server, extension, token string) {
		same(t, os.WriteFile(file, []byte(fmt.Sprintf(`{"current-context":"x",
			"contexts":[{"name":"x","context":{"cluster":"c","user":"u"}}],
			"clusters":[{"name":"c","cluster":{"server":%q,
				"extensions":[{"name":%q}]}}],
			"users":[{"name":"u","user":{"token":%q}}]}`,
			server, extension, token)), 0o600), nil)
	}
	t.Setenv("EVENTD_SERVER", "")
	t.Setenv("KUBECONFIG", file)
	same(t, os.WriteFile(file, []byte("kind: Config"), 0o600), nil)
	same(t, FromEnv().Kubeconfig, "")
	write("https://kubernetes.invalid", "other", "a")
	same(t, FromEnv().Kubeconfig, "")
	write("https://eventd.invalid", "eventd.dev", "a")
	same(t, FromEnv().Kubeconfig, file)

	c, err := New(Config{Kubeconfig: file})
	same(t, err, nil)
	write("https://eventd.invalid", "eventd.dev", "b")
	token, _ := c.token(context.Background())
	same(t, token, "b")
	write("https://kubernetes.invalid", "other", "c")
	_, err = c.token(context.Background())
	same(t, err != nil, true)
}

func TestADrainThatFailsInABatchIsRepeated(t *testing.T) {
	bodies := make(chan string, 2)
	server := httptest.NewServer(http.HandlerFunc(
		func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			bodies <- strings.TrimSpace(string(body))
			fmt.Fprint(w, `{"items":[{"op":"acked"}`)
			if len(bodies) == 1 {
				fmt.Fprint(w, `,{"op":"error","status":503}`)
			}
			fmt.Fprint(w, `]}`)
		}))
	defer server.Close()
	c, _ := New(Config{URLs: []string{server.URL}})
	options, _ := Member{}.withDefaults()
	m := &member{Member: options, client: c}
	ms := newMembership(context.Background(), m, "1", time.Now())
	defer ms.end()
	ms.sendBatch(m.newRetrier(), []message{{Op: "ack"}, {Op: "drain"}})
	close(bodies)
	<-bodies
	same(t, <-bodies, `[{"op":"drain"}]`)
}
