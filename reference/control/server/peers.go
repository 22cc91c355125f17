package server

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/clusterspec/clusterspec/reference/control/journal"
)

const (
	messagesPath = "/raft"
	fromHeader   = "Controller-From"        // id of the sender
	apiHeader    = "Controller-From-Api"    // address of the sender's API
	folderHeader = "Controller-From-Folder" // id of the sender's data folder
	wantedHeader = "Controller-To-Folder"   // id of the data folder that the receiver should have
	peerTimeout  = 5 * time.Second
	mostMessages = 64 << 20 // bytes of one request; a snapshot is the largest message
)

// errForgotten is why a controller with another data folder than the group knows takes no part.
var errForgotten = errors.New(
	"the group knows this controller with another folder, which has the record of its votes: restore that folder, or " +
		"remove this controller (DELETE /controllers/ID) and add it with a new number (POST /controllers)")

// peers carries messages between controllers.
type peers struct {
	id        string
	folder    string
	addresses map[string]string // from the command line; those in the journal are newer
	tokens    Tokens
	secret    string
	http      *http.Client
	scheme    string
	certified bool // TLS has verified that the sender is a controller
	agreement *agreement

	mu        sync.Mutex
	apis      map[string]string // API addresses by id, as each controller reports its own
	queues    map[uint64]chan []*raftpb.Message
	forgotten error
}

func newPeers(config Config, folder string) *peers {
	way := &http.Transport{MaxIdleConnsPerHost: 2, IdleConnTimeout: time.Minute}
	scheme := "http"
	if config.TLS != nil {
		scheme, way.TLSClientConfig = "https", config.TLS.calling()
	}
	return &peers{
		id: config.ID, folder: folder, addresses: config.Peers, tokens: config.Tokens, secret: config.Secret,
		scheme: scheme, certified: config.takesCertificates(),
		http: &http.Client{Timeout: peerTimeout, Transport: way}, queues: map[uint64]chan []*raftpb.Message{},
		apis: map[string]string{config.ID: config.publicAddress()},
	}
}

// send passes messages to the goroutine of a peer. It drops what a slow peer cannot take; Raft sends that again.
func (p *peers) send(ctx context.Context, to uint64, messages []*raftpb.Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	queue := p.queues[to]
	if queue == nil {
		queue = make(chan []*raftpb.Message, 256)
		p.queues[to] = queue
		go p.deliver(ctx, to, queue)
	}
	select {
	case queue <- messages:
	default:
	}
}

func (p *peers) deliver(ctx context.Context, to uint64, queue <-chan []*raftpb.Message) {
	for {
		select {
		case <-ctx.Done():
			return
		case messages := <-queue:
			for more := true; more; {
				select {
				case further := <-queue:
					messages = append(messages, further...)
				default:
					more = false
				}
			}
			if err := p.post(ctx, to, messages); err != nil && ctx.Err() == nil {
				p.agreement.unsent(ctx, to, messages)
			}
		}
	}
}

// known is the journal's record of a controller, with the address of the command line if the journal has none.
func (p *peers) known(id string) journal.Controller {
	var known journal.Controller
	p.agreement.read(func(j *journal.Journal) { known = j.Controllers[id] })
	if known.Raft == "" {
		known.Raft = p.addresses[id]
	}
	return known
}

// api is the API address of a controller. That of a new leader is known from its messages before it is in the journal.
func (p *peers) api(id string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.apis[id]
}

func (p *peers) post(ctx context.Context, to uint64, messages []*raftpb.Message) error {
	var body []byte
	for _, message := range messages {
		data, err := proto.Marshal(message)
		if err != nil {
			return err
		}
		body = append(binary.BigEndian.AppendUint32(body, uint32(len(data))), data...)
	}
	known := p.known(strconv.FormatUint(to, 10))
	if known.Raft == "" {
		return fmt.Errorf("controller %d has no address", to)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.scheme+"://"+known.Raft+messagesPath,
		bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set(fromHeader, p.id)
	request.Header.Set(apiHeader, p.api(p.id))
	request.Header.Set(folderHeader, p.folder)
	request.Header.Set(wantedHeader, known.Folder)
	if p.secret != "" {
		request.Header.Set("Authorization", "Bearer "+p.secret)
	}
	response, err := p.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusGone {
		p.forget(errForgotten)
	}
	if response.StatusCode != http.StatusNoContent {
		return fmt.Errorf("controller %d answers %s", to, response.Status)
	}
	return nil
}

// forget notes why this controller may not take part.
func (p *peers) forget(reason error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forgotten = reason
}

// failure is why this controller does not take part, or nil.
func (p *peers) failure() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.forgotten
}

// ServeHTTP receives messages of other controllers.
func (p *peers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if (len(p.tokens) > 0 || p.certified) && p.tokens.role(r) != Change && certified(r) != Change {
		writeProblem(w, http.StatusUnauthorized, "this address is for controllers that know the group's token")
		return
	}
	if r.Method != http.MethodPost || r.URL.Path != messagesPath {
		writeProblem(w, http.StatusNotFound, "this address is for other controllers; the API is at --listen")
		return
	}
	if wanted := r.Header.Get(wantedHeader); wanted != "" && wanted != p.folder {
		p.forget(errForgotten)
		writeProblem(w, http.StatusConflict, errForgotten.Error())
		return
	}
	if known := p.known(r.Header.Get(fromHeader)); known.Folder != "" && known.Folder != r.Header.Get(folderHeader) {
		writeProblem(w, http.StatusGone, errForgotten.Error())
		return
	}
	messages, err := readMessages(http.MaxBytesReader(w, r.Body, mostMessages))
	if err != nil {
		writeProblem(w, http.StatusBadRequest, err.Error())
		return
	}
	if api := r.Header.Get(apiHeader); api != "" {
		p.mu.Lock()
		p.apis[r.Header.Get(fromHeader)] = api
		p.mu.Unlock()
	}
	for _, message := range messages {
		select {
		case p.agreement.inbox <- message:
		case <-r.Context().Done():
			return
		}
	}
	w.WriteHeader(http.StatusNoContent)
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

// introduce records this controller's addresses and data folder in the journal, once there is a leader.
func (c *Controller) introduce(ctx context.Context) {
	own := journal.Controller{ID: c.config.ID, Address: c.config.publicAddress(), Raft: c.config.Peers[c.config.ID],
		Folder: c.store.Folder}
	for {
		if c.peers.known(own.ID) == own {
			return
		}
		if c.peers.failure() == nil {
			_, _ = c.agreement.commit(ctx, journal.Entry{Controller: &own}) // retried at the next turn
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
}
