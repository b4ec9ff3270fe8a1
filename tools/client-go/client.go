// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Package eventd is the client of the event bus eventd. It publishes and
// follows events, works in groups, and makes and answers calls. It needs only
// HTTP and the standard library.
//
// A channel or group is named "namespace/name". A name alone is in the client's
// namespace, and a Broker is "namespace/brokers/name".
package eventd

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Client talks to the nodes of one eventd. Many goroutines may share it.
type Client struct {
	nodes     *nodeList
	namespace string
	token     func(context.Context) (string, error)
	transport *http.Transport
	report    func(error)
}

// New checks the configuration, and returns a client. It does not connect yet.
func New(config Config) (*Client, error) {
	config, authority, err := config.resolve()
	if err != nil {
		return nil, fmt.Errorf("eventd: %w", err)
	}
	nodes, err := newNodeList(config.URLs, config.Token != nil)
	if err != nil {
		return nil, fmt.Errorf("eventd: %w", err)
	}
	trust := &tls.Config{MinVersion: tls.VersionTLS12}
	if authority != nil {
		trust.RootCAs = x509.NewCertPool()
		if !trust.RootCAs.AppendCertsFromPEM(authority) {
			return nil, errors.New("eventd: the CA has no certificate in PEM")
		}
	}
	if config.OnError == nil {
		config.OnError = func(err error) { log.Print(err) }
	}
	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		TLSClientConfig:     trust,
		TLSHandshakeTimeout: patienceMax,
		MaxIdleConnsPerHost: 128,
		// eventd closes a connection after 75 s. A call that met this moment
		// could not be repeated.
		IdleConnTimeout:    30 * time.Second,
		DisableCompression: true,
	}
	return &Client{
		nodes, config.Namespace, config.Token, transport, config.OnError,
	}, nil
}

// Close closes the idle connections. It does not end Join, Follow or Watch,
// which end with their contexts.
func (c *Client) Close() {
	c.transport.CloseIdleConnections()
}

// segment returns a name as one segment of a URL's path.
func segment(name string) (string, error) {
	if strings.Trim(name, ".") == "" {
		return "", invalid("%q is not a name", name)
	}
	return url.PathEscape(name), nil
}

// encoded writes a space as %20, because eventd reads + as a plus sign.
func encoded(query url.Values) string {
	return strings.ReplaceAll(query.Encode(), "+", "%20")
}

// locate splits the name of a channel or group into the segments of its path.
func (c *Client) locate(
	name, kind string,
) (space, plural, own string, _ error) {
	parts := strings.Split(name, "/")
	switch {
	case len(parts) == 1:
		parts = []string{c.namespace, kind, name}
	case len(parts) == 2:
		parts = []string{parts[0], kind, parts[1]}
	case len(parts) > 3 || kind != "channels":
		parts = []string{""}
	}
	for i, part := range parts {
		var err error
		if parts[i], err = segment(part); err != nil {
			return "", "", "", invalid("%q must be namespace/name", name)
		}
	}
	return parts[0], parts[1], parts[2], nil
}

// apiPath returns the path of a channel or group below /v1.
func (c *Client) apiPath(name, kind string) (string, error) {
	space, plural, own, err := c.locate(name, kind)
	return "/v1/namespaces/" + space + "/" + plural + "/" + own, err
}
