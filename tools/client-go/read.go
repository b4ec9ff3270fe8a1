// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

package eventd

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// An engine may have nothing to give for a while. Read then pauses, and fails
// after so many pauses in a row.
const stallsMax, stallPause = 50, 200 * time.Millisecond

// ReadOptions say which events Read gets. An empty field selects all.
type ReadOptions struct {
	// Subject selects the events with exactly this subject. It can be any text.
	Subject string
	// Filter is a condition in CloudEvents SQL, such as "data.total > 100".
	Filter string
	// Last selects only the newest matches of each partition, up to 10 000.
	Last int
	// From is only for History. It is the UnchangedFrom of an earlier History, to
	// get only the later events. Or it is "earliest", to accept a channel whose
	// start retention has removed.
	From string
}

// Read calls each for the stored events of a channel, from the earliest to the
// end that the channel has now, one partition after the other. It holds one
// page in memory, and asks another node if one fails.
//
// It returns nil at the end, the error of each, or a *Gap if retention has
// overtaken it or the channel was created again.
func (c *Client) Read(
	ctx context.Context, channel string, options ReadOptions,
	each func(Event) error,
) error {
	r, err := c.newReader(channel, options)
	if err != nil {
		return err
	}
	if each == nil {
		return invalid("Read needs a function for the events")
	}
	if options.From != "" {
		return invalid("From is only for History")
	}
	ranges, err := r.ranges(ctx)
	if err == nil && r.last != 0 && ranges[0].Get("partition") == "sealed" {
		err = r.readLacking(ctx, ranges[0], ranges[1:], each)
		ranges = ranges[1:]
	}
	for i := 0; err == nil && i < len(ranges); i++ {
		_, err = r.read(ctx, ranges[i], each)
	}
	return err
}

// readLacking reads those of the last matches that the partitions lack from the
// sealed log.
func (r reader) readLacking(
	ctx context.Context, sealed url.Values, partitions []url.Values,
	each func(Event) error,
) (err error) {
	rest := r
	count := func(Event) error { rest.last--; return nil }
	for _, partition := range partitions {
		query, _ := url.ParseQuery(partition.Encode())
		if _, err = r.read(ctx, query, count); err != nil {
			return err
		}
	}
	if rest.last > 0 {
		_, err = rest.read(ctx, sealed, each)
	}
	return err
}

// SubjectIn returns a filter for the events that have one of these subjects,
// which can be any text.
func SubjectIn(subjects ...string) string {
	if len(subjects) == 0 {
		return "FALSE"
	}
	literals := make([]string, len(subjects))
	for i, subject := range subjects {
		literals[i] = quoted(subject)
	}
	return "subject IN (" + strings.Join(literals, ", ") + ")"
}

func (o ReadOptions) wholeFilter() string {
	if o.Subject == "" {
		return o.Filter
	}
	text := SubjectIn(o.Subject)
	if o.Filter != "" {
		text += " AND (" + o.Filter + ")"
	}
	return text
}

// No CESQL literal can have a single backslash before a quote, or at its end.
var literalEscapes = strings.NewReplacer(
	`\\`, `\\`, `\'`, `', TRIM('\ '), '''`, `'`, `''`)

// quoted returns a CESQL expression whose value is exactly this text.
func quoted(text string) string {
	// The closing quote takes part, so that a backslash at the end is found.
	escaped := "'" + strings.TrimSuffix(literalEscapes.Replace(text+"'"), "'")
	if escaped == "'"+strings.ReplaceAll(text, "'", "''")+"'" {
		return escaped
	}
	return "CONCAT(" + escaped + ")"
}

type reader struct {
	client                *Client
	channel, path, filter string
	last                  int
	omissions             omissions
	mustBeWhole           bool
}

func (c *Client) newReader(channel string, o ReadOptions) (reader, error) {
	path, err := c.apiPath(channel, "channels")
	return reader{c, channel, path + "/events?", o.wholeFilter(), o.Last,
		c.newOmissions(channel), false}, err
}

func (r reader) get(ctx context.Context, query url.Values) (answer, error) {
	if r.filter != "" {
		query.Set("filter", r.filter)
	}
	return r.client.do(ctx, time.Minute,
		request{method: "GET", path: r.path + encoded(query)})
}

// ranges returns a query for each partition, which ends where that ends now.
func (r reader) ranges(ctx context.Context) ([]url.Values, error) {
	whole, a, err := r.rangeOf(ctx, url.Values{})
	var problem struct{ Partitions int }
	if err == nil {
		problem.Partitions, _ = strconv.Atoi(a.header.Get("Eventd-Partitions"))
	}
	if err != nil && a.decode(&problem) != nil || problem.Partitions < 1 {
		return []url.Values{whole}, err
	}
	var all []url.Values
	// A channel that has moved has its older events in a sealed log.
	sealed, _, err := r.rangeOf(ctx, url.Values{"partition": {"sealed"}})
	if err == nil {
		all = append(all, sealed)
	} else if statusOf(err) != 400 {
		return nil, err
	}
	for i := 0; i < problem.Partitions; i++ {
		one, _, err := r.rangeOf(ctx, url.Values{"partition": {strconv.Itoa(i)}})
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, nil
}

func (r reader) rangeOf(
	ctx context.Context, query url.Values,
) (url.Values, answer, error) {
	query.Set("from", "latest")
	query.Set("limit", "1")
	a, err := r.get(ctx, query)
	query.Del("limit")
	query.Del("from")
	endAt(query, a.header)
	return query, a, err
}

// endAt makes a query end where the channel ended at the time of an answer.
func endAt(query url.Values, header http.Header) {
	query.Set("to", header.Get("Eventd-End-Offset"))
	query.Set("epoch", header.Get("Eventd-Epoch"))
}

// read calls each for the events of a range. If the query has no end, it takes
// that of the first page. Afterwards, its "from" is the first offset not read.
func (r reader) read(
	ctx context.Context, query url.Values, each func(Event) error,
) (removed int64, _ error) {
	if r.last != 0 {
		query.Set("last", strconv.Itoa(r.last))
	}
	for stalls := 0; stalls < stallsMax; {
		events, header, err := r.page(ctx, query)
		if err != nil {
			return 0, err
		}
		if !query.Has("to") {
			if header.Get("Eventd-Partition") == "sealed" {
				return 0, &Gap{r.channel, 0, "epoch"}
			}
			endAt(query, header)
			removed, _ = strconv.ParseInt(header.Get("Eventd-Removed"), 10, 64)
		}
		from := header.Get("Eventd-Next-Offset")
		next, err := strconv.ParseUint(from, 10, 64)
		if err != nil {
			return 0, badAnswer(err)
		}
		end, err := strconv.ParseUint(query.Get("to"), 10, 64)
		if err != nil {
			return 0, badAnswer(err)
		}
		for i := 0; err == nil && i < len(events); i++ {
			err = each(events[i])
		}
		hasMoved := from != query.Get("from")
		query.Set("from", from)
		query.Del("last")
		if err != nil || next >= end {
			return removed, err
		}
		if hasMoved {
			stalls = 0
			continue
		}
		stalls++
		select {
		case <-time.After(stallPause):
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return 0, &Error{Name: "timeout", Status: 504,
		Detail: "the read is stuck at offset " + query.Get("from")}
}

func (r reader) page(
	ctx context.Context, query url.Values,
) (events []Event, _ http.Header, _ error) {
	a, err := r.get(ctx, query)
	if statusOf(err) == 410 {
		partition, _ := strconv.Atoi(query.Get("partition"))
		// After a lost answer, err has another name than eventd gave it.
		if errors.Is(errorOf(410, a.body), &Error{Name: "offset_trimmed"}) {
			return nil, nil, &Gap{r.channel, partition, "trimmed"}
		}
		return nil, nil, &Gap{r.channel, partition, "epoch"}
	}
	if err != nil {
		return nil, nil, err
	}
	if failure := a.decode(&events); failure != nil {
		return nil, nil, failure
	}
	// A name may be absent only because no such event was published yet.
	if r.mustBeWhole && a.header.Get("Eventd-Filter-Errors") != "" &&
		a.header.Get("Eventd-Filter-Absent") == "" {
		return nil, nil, &Error{Name: ErrFilter.Name, Status: 400,
			Detail: a.header.Get("Eventd-Filter-Error")}
	}
	r.omissions.noteHeader(a.header, false)
	return events, a.header, nil
}
