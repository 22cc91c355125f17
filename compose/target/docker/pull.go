package docker

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/jsonstream"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/internal/waiting"
)

// reportInterval is the time between two lines about a pull.
const reportInterval = 5 * time.Second

// imageOrPull finds an image under its own name or that in the mirror of testcontainers, or else pulls it.
func (e *engine) imageOrPull(ctx context.Context, name string, limit time.Duration) (*image, error) {
	source := mirrored(name, e.provider.Config().Config.HubImageNamePrefix)
	for _, known := range []string{name, source} {
		if i, err := e.inspect(ctx, known); i != nil || err != nil {
			return i, err
		}
	}
	reports := time.NewTicker(reportInterval)
	defer reports.Stop()
	if err := e.pull(ctx, source, limit, reports.C); err != nil {
		return nil, &target.Unavailable{Reason: fmt.Sprintf(
			"image %s is not on this machine and could not be pulled (%v); get it with docker pull or docker load",
			source, err)}
	}
	i, err := e.inspect(ctx, source)
	if i == nil && err == nil {
		err = fmt.Errorf("image %s is missing after pulling it", source)
	}
	return i, err
}

// mirrored puts a prefix before the name of an image, unless that names its registry.
func mirrored(name, prefix string) string {
	first, _, hasPath := strings.Cut(name, "/")
	if prefix == "" || hasPath && (strings.ContainsAny(first, ".:") || first == "localhost") {
		return name
	}
	return path.Join(prefix, name)
}

// pull pulls an image for as long as it takes, unless the engine reports nothing for limit. At each tick of reports it
// tells the user how far it is.
func (e *engine) pull(ctx context.Context, name string, limit time.Duration, reports <-chan time.Time) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var reporting sync.WaitGroup
	defer reporting.Wait()
	defer cancel(nil)
	stalled := time.AfterFunc(limit, func() { cancel(fmt.Errorf("no progress for %v", limit)) })
	defer stalled.Stop()
	progress := &download{layers: map[string]jsonstream.Progress{}}
	reporting.Go(func() {
		for {
			select {
			case <-reports:
				waiting.Notify(ctx, "pulling "+name+": "+progress.String())
			case <-ctx.Done():
				return
			}
		}
	})
	stream, err := e.client.ImagePull(ctx, name, client.ImagePullOptions{RegistryAuth: login(ctx, name)})
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	for message, err := range stream.JSONMessages(ctx) {
		if err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		if message.Error != nil {
			return message.Error
		}
		stalled.Reset(limit)
		progress.add(message)
	}
	return context.Cause(ctx)
}

// login is what `docker login` has stored for the registry of an image. Public images need none.
func login(ctx context.Context, name string) string {
	_, stored, err := testcontainers.DockerImageAuth(ctx, name)
	if err != nil {
		return ""
	}
	encoded, _ := authconfig.Encode(stored) // it only has strings
	return encoded
}

// download is the state of a pull.
type download struct {
	mutex  sync.Mutex
	layers map[string]jsonstream.Progress // those that have begun, by id
}

func (d *download) add(m jsonstream.Message) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	switch {
	case m.Status == "Downloading" && m.Progress != nil:
		d.layers[m.ID] = *m.Progress
	case m.Status == "Download complete":
		layer := d.layers[m.ID]
		layer.Current = max(layer.Current, layer.Total)
		d.layers[m.ID] = layer
	}
}

func (d *download) String() string {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	var current, total float64
	for _, layer := range d.layers {
		current += float64(layer.Current) / 1e6
		total += float64(max(layer.Current, layer.Total)) / 1e6
	}
	if total == 0 {
		return "nothing received yet"
	}
	return fmt.Sprintf("%.1f of %.1f MB", current, total)
}
