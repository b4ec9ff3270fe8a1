// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The driver of the Go client for the table of scenarios. See ../README.md.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"eventd.dev/eventd"
)

type command struct {
	ID                                      int64
	Handlers, Last                          int
	Op, Group, Member, Channel, Key, Method string
	Data                                    json.RawMessage
	LeaseMs, TimeoutMs                      time.Duration
	DelayMs                                 *time.Duration
	DeliverAt                               *time.Time
	Holder, Replace, Hold                   bool
	Source, Subject, Filter, UnchangedFrom  string
	From                                    string
	Subjects                                []string
	Retry                                   *int
	Attributes                              map[string]any
}

type job struct {
	Key                                      string
	Crash, Hold, Hang, Fail, Trace, Position bool
	PostponeMs                               time.Duration
}

type line map[string]any

var (
	output            = log.New(os.Stdout, "", 0)
	released, release = context.WithCancel(context.Background())
)

func say(x line) {
	text, err := json.Marshal(x)
	check(err)
	output.Printf("%s", text)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func work(ctx context.Context, j job) (line, error) {
	say(line{"began": j.Key})
	if j.Crash {
		check(syscall.Kill(os.Getpid(), syscall.SIGKILL))
		select {}
	}
	if j.Hang {
		<-released.Done()
	}
	if j.Hold {
		select {
		case <-released.Done():
		case <-ctx.Done():
			say(line{"cancelled": j.Key})
			return nil, ctx.Err()
		}
	}
	if j.Fail {
		return nil, &eventd.Failure{Code: "E_WORK", Message: "it failed"}
	}
	say(line{"done": j.Key})
	return line{"key": j.Key}, nil
}

func onEvent(ctx context.Context, d *eventd.Delivery) error {
	var j job
	err := d.DataAs(&j)
	if j.Trace {
		say(line{"traced": j.Key, "trace": d.Trace})
	}
	if j.Position {
		say(line{"placed": j.Key,
			"epoch": d.Epoch, "offset": d.Offset, "partition": d.Partition})
	}
	if j.PostponeMs > 0 && d.Attempt == 1 {
		return &eventd.Failure{RetryAfter: j.PostponeMs * time.Millisecond}
	}
	if err == nil {
		_, err = work(ctx, j)
	}
	if err != nil && j.Fail {
		panic(err)
	}
	return err
}

// join ends the process with the member.
func join(client *eventd.Client, c command) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var once sync.Once
	check(client.Group(c.Group).Join(ctx, eventd.Member{
		ID: c.Member, Lease: c.LeaseMs * time.Millisecond,
		Parallel: c.Handlers, Events: eventd.Events{"work": onEvent},
		Calls: 8, Methods: eventd.Methods{"work": eventd.Method(work)},
		OnJoin: func(context.Context) {
			once.Do(func() { say(line{"id": c.ID}) })
		},
	}))
	os.Exit(0)
}

func call(client *eventd.Client, c command) (json.RawMessage, error) {
	ctx, cancel := context.WithTimeout(
		context.Background(), c.TimeoutMs*time.Millisecond)
	defer cancel()
	group := client.Group(c.Group)
	to := group.Any()
	if c.Holder {
		to = group.Holder()
	} else if c.Member != "" {
		to = group.Member(c.Member)
	}
	return eventd.Call[json.RawMessage](ctx, to, c.Method, c.Data)
}

func publish(
	ctx context.Context, client *eventd.Client, c command,
) (due any, err error) {
	e := eventd.Event{ID: c.Key, Source: "/driver", Type: "work", Data: c.Data}
	e.Extensions = c.Attributes
	var got eventd.Receipt
	switch {
	case c.Replace:
		got, err = client.ReplaceAt(ctx, c.Channel, *c.DeliverAt, e)
	case c.DelayMs != nil:
		got, err = client.PublishAfter(
			ctx, c.Channel, *c.DelayMs*time.Millisecond, e)
	case c.DeliverAt != nil:
		got, err = client.PublishAt(ctx, c.Channel, *c.DeliverAt, e)
	default:
		got, err = client.Publish(ctx, c.Channel, e)
	}
	if !got.DeliverAt.IsZero() {
		due = got.DeliverAt.UnixMilli()
	}
	return due, err
}

func (c command) selection() eventd.ReadOptions {
	filter := c.Filter
	if c.Subjects != nil {
		filter = eventd.SubjectIn(c.Subjects...)
		if c.Filter != "" {
			filter += " AND (" + c.Filter + ")"
		}
	}
	return eventd.ReadOptions{Subject: c.Subject, Filter: filter, Last: c.Last,
		From: c.From}
}

func history(
	ctx context.Context, client *eventd.Client, c command,
) (line, error) {
	h, err := client.History(ctx, c.Channel, c.selection())
	ids := []string{}
	for _, e := range h.Events {
		ids = append(ids, e.ID)
	}
	return line{"ids": ids, "removed": h.Removed,
		"unchangedFrom": h.Condition.UnchangedFrom, "filter": h.Condition.Filter}, err
}

func publishIf(
	ctx context.Context, client *eventd.Client, c command,
) (line, error) {
	var events []eventd.Event
	for _, subject := range c.Subjects {
		events = append(events, eventd.Event{Type: "work", Subject: subject})
	}
	condition := eventd.Condition{UnchangedFrom: c.UnchangedFrom, Filter: c.Filter}
	got, err := client.PublishIf(ctx, c.Channel, condition, events...)
	return line{
		"offset": got.Offset, "count": got.Count, "duplicates": got.Duplicates}, err
}

func read(
	ctx context.Context, client *eventd.Client, c command,
) ([]string, error) {
	ids := []string{}
	err := client.Read(ctx, c.Channel, c.selection(), func(e eventd.Event) error {
		if ids = append(ids, e.ID); len(ids) == 1 && c.Hold {
			say(line{"reading": e.ID})
			<-released.Done()
		}
		return nil
	})
	return ids, err
}

func obey(client *eventd.Client, c command) {
	answer := line{"id": c.ID}
	// As long as the table waits on a busy machine.
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var err error
	switch c.Op {
	case "join":
		join(client, c)
	case "publish":
		answer["data"], err = publish(ctx, client, c)
	case "read":
		answer["data"], err = read(ctx, client, c)
	case "history":
		answer["data"], err = history(ctx, client, c)
	case "append":
		answer["data"], err = publishIf(ctx, client, c)
	case "scheduled":
		all := [][]any{}
		err = client.Scheduled(ctx, c.Channel, func(x eventd.Scheduled) error {
			all = append(all, []any{x.ID, x.DeliverAt.UnixMilli()})
			return nil
		})
		answer["data"] = all
	case "cancel":
		answer["data"], err = client.Cancel(ctx, c.Channel, c.Key, c.Source)
	case "send":
		answer["data"], err = client.SendNow(ctx, c.Channel, c.Key, c.Source)
	case "get":
		var x *eventd.Scheduled
		x, err = client.GetScheduled(ctx, c.Channel, c.Key, c.Source)
		if answer["data"] = nil; x != nil {
			data := json.RawMessage(x.Event.Data)
			answer["data"] = []any{x.DeliverAt.UnixMilli(), data}
		}
	case "declare":
		err = client.Declare(ctx, c.Channel, eventd.Subscription{
			Group: c.Group, Retry: c.Retry, Mode: "by-key", DeadLetter: "dead",
			JobTimeout: 90500 * time.Millisecond})
	case "call":
		answer["data"], err = call(client, c)
	case "release":
		release()
	default:
		log.Fatalf("unknown op %q", c.Op)
	}
	if err != nil {
		answer = answerTo(c, err)
	}
	say(answer)
}

func answerTo(c command, err error) line {
	var gap *eventd.Gap
	if errors.As(err, &gap) {
		names := map[string]string{
			"trimmed": "offset_trimmed", "epoch": "epoch_mismatch"}
		err = &eventd.Error{Name: names[gap.Reason], Err: gap}
	}
	var refusal *eventd.Error
	if !errors.As(err, &refusal) {
		log.Fatal(err)
	}
	answer := line{"id": c.ID, "error": refusal.Name, "message": err.Error()}
	var conflict *eventd.Conflict
	hasOffset := errors.Is(err, eventd.ErrConditionFailed) ||
		errors.Is(err, eventd.ErrIDReused)
	if hasOffset && errors.As(err, &conflict) {
		answer["offset"] = conflict.Offset
	}
	var failure *eventd.Failure
	if errors.As(err, &failure) {
		answer["code"], answer["message"] = failure.Code, failure.Message
	}
	return answer
}

func main() {
	var config eventd.Config
	check(json.Unmarshal([]byte(os.Args[1]), &config))
	client, err := eventd.New(config)
	check(err)
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		c := command{Handlers: 8, Source: "/driver"}
		check(json.Unmarshal(lines.Bytes(), &c))
		go obey(client, c)
	}
	check(lines.Err())
}
