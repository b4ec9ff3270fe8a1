// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	messagingAPI = "messaging.knative.dev/v1"
	modeKey      = "eventd.dev/mode"
)

// Subscription says how Declare feeds a group, if it has to create the object.
type Subscription struct {
	Group string
	// Name is CHANNEL-GROUP by default.
	Name string
	// Mode is "shared" (the default), "by-key" or "exclusive".
	Mode string
	// Start is "earliest" (the default), "latest", an offset, or a time.
	Start string
	// Retry is how many attempts may follow the first.
	Retry *int
	// JobTimeout is the time for one attempt. The default is 30 s.
	JobTimeout time.Duration
	// DeadLetter is a channel for events that have failed. It is created, too.
	DeadLetter string
}

// Declare creates the channel, and a Subscription that feeds each group. It
// changes nothing that exists, so each process may call it. All names must be
// in the channel's namespace.
func (c *Client) Declare(
	ctx context.Context, channel string, subscriptions ...Subscription,
) error {
	space, _, name, err := c.locate(channel, "objects")
	if err != nil {
		return err
	}
	d := declarer{c, space, name}
	if err := d.create(ctx, "Channel", name, nil, object{}); err != nil {
		return err
	}
	for _, s := range subscriptions {
		if err := d.subscribe(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

type object = map[string]any

func channelRef(name string) object {
	return object{"apiVersion": messagingAPI, "kind": "Channel", "name": name}
}

// contains reports whether parsed JSON has all fields of wanted.
func contains(found, wanted any) bool {
	fields, isObject := wanted.(object)
	if !isObject {
		return found == wanted
	}
	own, _ := found.(object)
	for name, x := range fields {
		if !contains(own[name], x) {
			return false
		}
	}
	return true
}

func (s Subscription) delivery() object {
	fields := object{}
	if s.Retry != nil {
		fields["retry"] = float64(*s.Retry)
	}
	if s.JobTimeout != 0 {
		seconds := float64(s.JobTimeout.Milliseconds()) / 1000
		text := strconv.FormatFloat(seconds, 'f', -1, 64)
		fields["timeout"] = "PT" + text + "S"
	}
	if s.DeadLetter != "" {
		fields["deadLetterSink"] = object{"ref": channelRef(s.DeadLetter)}
	}
	return fields
}

// declarer creates the objects for one channel.
type declarer struct {
	client         *Client
	space, channel string
}

// local returns a name without its namespace.
func (d declarer) local(name string) (string, error) {
	space, _, own, err := d.client.locate(name, "objects")
	if err != nil || space != d.space {
		return "", invalid("%q must be %s/NAME", name, d.space)
	}
	return own, nil
}

func (d declarer) subscribe(ctx context.Context, s Subscription) (err error) {
	if s.Group, err = d.local(s.Group); err == nil && s.DeadLetter != "" {
		s.DeadLetter, err = d.local(s.DeadLetter)
	}
	if err != nil {
		return err
	}
	if ok, err := d.isSubscribed(ctx, s); ok || err != nil {
		return err
	}
	if s.DeadLetter != "" {
		err := d.create(ctx, "Channel", s.DeadLetter, nil, object{})
		if err != nil {
			return err
		}
	}
	setDefault(&s.Name, d.channel+"-"+s.Group)
	setDefault(&s.Start, "earliest")
	notes := object{"eventd.dev/start": s.Start}
	if s.Mode != "" {
		notes[modeKey] = s.Mode
	}
	spec := object{
		"channel": channelRef(d.channel),
		"subscriber": object{"ref": object{
			"apiVersion": "eventd.dev/v1", "kind": "Group", "name": s.Group}},
	}
	if delivery := s.delivery(); len(delivery) > 0 {
		spec["delivery"] = delivery
	}
	if err := d.create(ctx, "Subscription", s.Name, notes, spec); err != nil {
		return err
	}
	if ok, err := d.isSubscribed(ctx, s); ok || err != nil {
		return err
	}
	return &Error{Name: "conflict", Status: 409, Detail: "the Subscription " +
		s.Name + " has another channel or subscriber; choose another name"}
}

// storedSubscription has the fields that Declare compares.
type storedSubscription struct {
	Metadata struct {
		Name        string
		Annotations map[string]string
	}
	Spec struct {
		Channel    reference
		Subscriber struct{ Ref reference }
		Delivery   object
	}
}

type reference struct{ Kind, Namespace, Name string }

// isSubscribed accepts any name: a second Subscription would double each job.
func (d declarer) isSubscribed(
	ctx context.Context, s Subscription,
) (bool, error) {
	a, err := d.ask(ctx, "GET", "subscriptions", nil)
	if err != nil {
		return false, err
	}
	var list struct{ Items []storedSubscription }
	if failure := a.decode(&list); failure != nil {
		return false, failure
	}
	group := reference{"Group", d.space, s.Group}
	for _, x := range list.Items {
		to, mode := x.Spec.Subscriber.Ref, x.Metadata.Annotations[modeKey]
		setDefault(&to.Namespace, d.space)
		if x.Spec.Channel.Name != d.channel || to != group {
			continue
		}
		setDefault(&mode, "shared")
		setDefault(&s.Mode, mode)
		setDefault(&s.Name, x.Metadata.Name)
		if s.Mode != mode || s.Name != x.Metadata.Name ||
			!contains(x.Spec.Delivery, s.delivery()) {
			d.client.report(fmt.Errorf("eventd: the Subscription %s exists "+
				"with other settings, and keeps them", x.Metadata.Name))
		}
		return true, nil
	}
	return false, nil
}

func (d declarer) create(
	ctx context.Context, kind, name string, notes, spec object,
) error {
	plural := strings.ToLower(kind) + "s"
	body, _ := json.Marshal(object{ // Texts and whole numbers cannot fail.
		"apiVersion": messagingAPI, "kind": kind, "spec": spec,
		"metadata": object{"name": name, "annotations": notes},
	})
	_, err := d.ask(ctx, "POST", plural, body)
	switch statusOf(err) {
	case 409: // After a lost answer, the error has another name.
		return nil
	case 403: // A worker needs no right to create an object that exists.
		if _, err := d.ask(ctx, "GET", plural+"/"+name, nil); err == nil {
			return nil
		}
	}
	return err
}

func (d declarer) ask(
	ctx context.Context, method, path string, body []byte,
) (answer, error) {
	path = "/apis/" + messagingAPI + "/namespaces/" + d.space + "/" + path
	return d.client.do(ctx, time.Minute,
		request{method: method, path: path, body: body})
}
