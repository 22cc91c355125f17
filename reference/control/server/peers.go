package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/consensus"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

const (
	messagesPath  = "/raft"
	fromHeader    = "Controller-From"        // id of the sender
	apiHeader     = "Controller-From-Api"    // address of the sender's API
	raftHeader    = "Controller-From-Raft"   // its address for other controllers
	folderHeader  = "Controller-From-Folder" // id of the sender's data folder
	wantedHeader  = "Controller-To-Folder"   // id of the data folder that the receiver should have
	learnerHeader = "Controller-To-Learner"  // "true" while the receiver has no vote
	peerTimeout   = 5 * time.Second
	mostMessages  = 64 << 20 // bytes of one request; a snapshot is the largest message
)

// peers carries packets between controllers.
type peers struct {
	address   string // this controller's, as the others know it
	tokens    Tokens
	secret    string
	http      *http.Client
	scheme    string
	certified bool // TLS has verified that the sender is a controller
	log       *slog.Logger
	agreement *agreement
	queues    map[uint64]chan consensus.Packet // used by the agreement's event loop only
}

func newPeers(config Config) *peers {
	way := &http.Transport{MaxIdleConnsPerHost: 2, IdleConnTimeout: time.Minute}
	scheme := "http"
	if config.TLS != nil {
		scheme, way.TLSClientConfig = "https", config.TLS.calling()
	}
	return &peers{
		address: config.Peers[config.ID], tokens: config.Tokens, secret: config.Secret, scheme: scheme,
		certified: config.takesCertificates(), log: cmp.Or(config.Log, slog.Default()),
		http: &http.Client{Timeout: peerTimeout, Transport: way}, queues: map[uint64]chan consensus.Packet{},
	}
}

// send passes a packet to the goroutine of its receiver, unless that is too far behind.
func (p *peers) send(ctx context.Context, packet consensus.Packet) error {
	queue := p.queues[packet.To()]
	if queue == nil {
		queue = make(chan consensus.Packet, 256)
		p.queues[packet.To()] = queue
		go p.deliver(ctx, queue)
	}
	select {
	case queue <- packet:
		return nil
	default:
		return errTimeout
	}
}

var errTimeout = errors.New("it does not answer in time")

// deliver sends what is in a queue, in one request as far as it has piled up, and reports the results.
func (p *peers) deliver(ctx context.Context, queue <-chan consensus.Packet) {
	for {
		var packet consensus.Packet
		select {
		case <-ctx.Done():
			return
		case packet = <-queue:
		}
		for range len(queue) {
			earlier := packet.Messages
			packet = <-queue
			packet.Messages = append(earlier, packet.Messages...)
		}
		failure, news := p.post(ctx, packet), false
		_ = p.agreement.call(ctx, func(now time.Time) error { // fails if the controller is stopping
			news = ctx.Err() == nil && p.agreement.machine.Delivered(now, packet, failure)
			return nil
		})
		if news && failure != nil {
			p.log.Warn("cannot reach a controller", "id", packet.To(), "address", packet.Address, "error", failure)
		} else if news {
			p.log.Info("reached a controller", "id", packet.To(), "address", packet.Address)
		}
	}
}

func (p *peers) post(ctx context.Context, packet consensus.Packet) error {
	var body []byte
	for _, message := range packet.Messages {
		data, err := proto.Marshal(message)
		if err != nil {
			return err
		}
		body = append(binary.BigEndian.AppendUint32(body, uint32(len(data))), data...)
	}
	if packet.Address == "" {
		return errors.New("its address is unknown: add it to --peers")
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.scheme+"://"+packet.Address+messagesPath,
		bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set(fromHeader, packet.Sender.ID)
	request.Header.Set(apiHeader, packet.Sender.Address)
	request.Header.Set(raftHeader, packet.Sender.Raft)
	request.Header.Set(folderHeader, packet.Sender.Folder)
	request.Header.Set(wantedHeader, packet.Folder)
	request.Header.Set(learnerHeader, strconv.FormatBool(packet.Learner))
	if p.secret != "" {
		request.Header.Set("Authorization", "Bearer "+p.secret)
	}
	response, err := p.http.Do(request)
	if err != nil {
		return causeOf(err)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusNoContent {
		return nil
	}
	const mostText = 1024
	text, _ := io.ReadAll(io.LimitReader(response.Body, mostText)) // the status says enough without it
	problem := struct{ Detail string }{string(bytes.TrimSpace(text))}
	_ = json.Unmarshal(text, &problem) // a TLS port answers in plain text
	return fmt.Errorf("it answers %s: %w", response.Status,
		&journal.Refusal{Status: response.StatusCode, Reason: problem.Detail})
}

// causeOf leaves out the URL and the local port, so that the same failure has the same text.
func causeOf(err error) error {
	if os.IsTimeout(err) {
		return errTimeout
	}
	if request := (*url.Error)(nil); errors.As(err, &request) {
		err = request.Err
	}
	if network := (*net.OpError)(nil); errors.As(err, &network) {
		err = network.Err
	}
	return err
}

// ServeHTTP receives messages of other controllers.
func (p *peers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch guarded := len(p.tokens) > 0 || p.certified; {
	case guarded && httpguard.RoleOf(p.tokens, r) != Change:
		httpguard.WriteProblem(w, http.StatusUnauthorized, "this address is for controllers that know the group's token")
	case !guarded && !httpguard.IsOurName(r.Host) && r.Host != p.address:
		httpguard.WriteProblem(w, http.StatusForbidden, httpguard.ForeignHost)
	case httpguard.SameOrigin.Check(r) != nil:
		httpguard.WriteProblem(w, http.StatusForbidden, httpguard.ForeignOrigin)
	case r.Method != http.MethodPost || r.URL.Path != messagesPath:
		httpguard.WriteProblem(w, http.StatusNotFound, "this address is for other controllers; the API is at --listen")
	default:
		p.receive(w, r)
	}
}

func (p *peers) receive(w http.ResponseWriter, r *http.Request) {
	packet := consensus.Packet{
		Sender: journal.Controller{ID: r.Header.Get(fromHeader), Address: r.Header.Get(apiHeader),
			Raft: r.Header.Get(raftHeader), Folder: r.Header.Get(folderHeader)},
		Folder: r.Header.Get(wantedHeader), Learner: r.Header.Get(learnerHeader) == "true",
	}
	var err error
	if packet.From, err = memberID(packet.Sender.ID); err == nil {
		packet.Messages, err = readMessages(http.MaxBytesReader(w, r.Body, mostMessages))
	}
	if err != nil {
		httpguard.WriteProblem(w, http.StatusBadRequest, err.Error())
		return
	}
	err = p.agreement.call(r.Context(), func(now time.Time) error { return p.agreement.machine.Receive(now, packet) })
	if refusal := (*journal.Refusal)(nil); errors.As(err, &refusal) {
		httpguard.WriteProblem(w, refusal.Status, refusal.Reason)
	} else if err != nil {
		httpguard.WriteProblem(w, http.StatusServiceUnavailable, "this controller is stopping")
	} else {
		w.WriteHeader(http.StatusNoContent)
	}
}

// readMessages reads length-prefixed messages.
func readMessages(body io.Reader) ([]*raftpb.Message, error) {
	data, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	var messages []*raftpb.Message
	for len(data) > 0 {
		if len(data) < 4 || uint64(len(data)-4) < uint64(binary.BigEndian.Uint32(data)) {
			return nil, errors.New("the messages end too early")
		}
		length := binary.BigEndian.Uint32(data)
		message := &raftpb.Message{}
		if err := proto.Unmarshal(data[4:4+length], message); err != nil {
			return nil, err
		}
		messages = append(messages, message)
		data = data[4+length:]
	}
	return messages, nil
}
