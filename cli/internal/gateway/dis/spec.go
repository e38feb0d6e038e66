package dis

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/sim"
)

// spec describes a gateway.
type spec struct {
	// listen is nil if nothing is received, and to if nothing is sent.
	listen, to *net.UDPAddr
	// public lets in others than the user.
	public            bool
	version, exercise uint8
	site, application uint16
	frame
	// threshold is in metres.
	threshold float64
	// timeout is for entities that move, and standingTimeout for the others.
	heartbeat, timeout, standingTimeout time.Duration
	keepsDestroyed                      bool
	// rate bounds the reports that one sender causes in a second.
	rate   float64
	forces map[string]uint8
	// types and munitions have nil for a name that is left out.
	types, munitions map[string]*entityType
	// steers lets the exercise start, freeze and stop the run. With awaitsStart it begins frozen.
	steers, awaitsStart bool
}

// parseSpec reads LISTEN[,OPTION=VALUE...].
func parseSpec(text string) (*spec, error) {
	listen, o, err := feed.SplitSpec(text)
	if err != nil && regexp.MustCompile(`origin=[^,:]*, *[-+.\d]`).MatchString(text) {
		return nil, errors.New("origin: expected LATITUDE:LONGITUDE with a colon, such as 36.6:-121.9")
	} else if err != nil {
		return nil, err
	}
	if _, err := strconv.Atoi(listen); err == nil {
		listen = ":" + listen
	}
	s := readShared(o)
	s.version = uint8(whole(o, "version", 7, oldestVersion, newestVersion))
	s.exercise = uint8(whole(o, "exercise", 1, 0, 255))
	// The standard's time-outs are 2.4 heartbeats: of 5 s, or of a minute for an entity that stands.
	timeout := wallTime(o, "timeout")
	s.timeout = cmp.Or(timeout, 12*time.Second)
	s.standingTimeout = cmp.Or(wallTime(o, "standing_timeout"), timeout, 144*time.Second)
	to := o.Text("to")
	s.public = o.Word("public", "yes", "no") == "yes"
	if err := o.Err(); err != nil {
		return nil, err
	}
	return s, s.setAddresses(listen, to)
}

// readShared reads the options that mean the same for DIS and for the RPR FOM.
func readShared(o *feed.Options) *spec {
	steer := o.Word("steer", "no", "yes", "wait")
	s := &spec{
		site:           uint16(whole(o, "site", 1, 1, 65534)),
		application:    uint16(whole(o, "application", 7400, 1, 65534)),
		heartbeat:      cmp.Or(wallTime(o, "heartbeat"), 5*time.Second),
		keepsDestroyed: o.Word("destroyed", "remove", "keep") == "keep",
		threshold:      metres(o, "threshold", "1", 0.001, 1e6),
		rate:           float64(whole(o, "rate", 100, 1, 100_000)),
		frame:          frame{readOrigin(o), metres(o, "geoid", "0", -200, 200)},
		forces:         map[string]uint8{},
		types:          readTypes(o, "type"),
		munitions:      readTypes(o, "munition"),
		steers:         steer == "yes" || steer == "wait",
		awaitsStart:    steer == "wait",
	}
	if s.origin != nil {
		s.origin.Z += s.geoid
	}
	for _, side := range o.Named("force") {
		s.forces[side] = uint8(whole(o, "force."+side, 0, 0, 255))
	}
	return s
}

func wallTime(o *feed.Options, key string) time.Duration {
	return time.Duration(o.Duration(key, sim.Duration(feed.StepWall)))
}

func readTypes(o *feed.Options, prefix string) map[string]*entityType {
	types := map[string]*entityType{}
	for _, name := range o.Named(prefix) {
		types[name] = readType(o, prefix+"."+name)
	}
	return types
}

func (s *spec) setAddresses(listen, to string) (err error) {
	if to != "" {
		if s.to, err = net.ResolveUDPAddr("udp", to); err != nil {
			return fmt.Errorf("to=%s: %w: expected HOST:PORT", to, err)
		}
		if s.to.Port == 0 || s.to.IP == nil || s.to.IP.IsUnspecified() {
			return fmt.Errorf("to=%s: expected both a host and a port, such as 127.0.0.1:3001", to)
		}
	}
	switch {
	case listen == "none" && to == "":
		return errors.New("it would neither receive nor send: add to=HOST:PORT")
	case listen == "none" && s.public:
		return errors.New("public applies only to a listen address")
	case listen == "none" && s.steers:
		return errors.New("steer needs an address to listen on")
	case listen == "none":
		return nil
	case !strings.Contains(listen, ":") || strings.ContainsAny(listen, "=/"):
		return errors.New("expected the HOST:PORT to listen on (such as 127.0.0.1:3000) or none as the first item")
	case strings.HasPrefix(listen, ":") && !s.public:
		listen = "127.0.0.1" + listen
	}
	if s.listen, err = net.ResolveUDPAddr("udp", listen); err != nil {
		return fmt.Errorf("%w: expected HOST:PORT", err)
	}
	if !s.public && !s.listen.IP.IsLoopback() {
		return fmt.Errorf("%v is not a loopback address, so anyone who can reach it can add entities: add public=yes", s.listen.IP)
	}
	return nil
}

func whole(o *feed.Options, key string, standard, low, high int) int {
	n, err := strconv.Atoi(cmp.Or(o.Text(key), strconv.Itoa(standard)))
	if err != nil || n < low || n > high {
		o.Expected(key, fmt.Sprintf("a whole number from %d to %d", low, high))
	}
	return n
}

func metres(o *feed.Options, key, standard string, low, high float64) float64 {
	x, ok := number(strings.TrimSuffix(cmp.Or(o.Text(key), standard), "m"), low, high)
	if !ok {
		o.Expected(key, fmt.Sprintf("metres from %g to %.0f, such as 10m", low, high))
	}
	return x
}

func number(text string, low, high float64) (float64, bool) {
	x, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return x, err == nil && x >= low && x <= high
}

func readOrigin(o *feed.Options) *sim.Vec {
	text := o.Text("origin")
	if text == "" {
		return nil
	}
	first, rest, _ := strings.Cut(text, ":")
	second, third, _ := strings.Cut(rest, ":")
	lat, isLat := number(first, -90, 90)
	lon, isLon := number(second, -180, 180)
	height, isHeight := number(cmp.Or(third, "0"), -1e5, 1e5)
	if !isLat || !isLon || !isHeight {
		o.Expected("origin", "LATITUDE:LONGITUDE[:HEIGHT] in degrees and metres, such as 36.6:-121.9")
	}
	return &sim.Vec{X: lon, Y: lat, Z: height}
}

func readType(o *feed.Options, key string) *entityType {
	text := o.Text(key)
	if text == "none" {
		return nil
	}
	var n [7]uint64
	for i, part := range strings.Split(strings.ReplaceAll(text, ":", "."), ".") {
		x, err := strconv.ParseUint(part, 10, 16)
		if err != nil || i >= len(n) || (i != 2 && x > math.MaxUint8) {
			o.Expected(key, "up to seven numbers of an entity type, such as 1.3.225.6, or none")
			return nil
		}
		n[i] = x
	}
	return &entityType{uint8(n[0]), uint8(n[1]), uint16(n[2]), [4]uint8{uint8(n[3]), uint8(n[4]), uint8(n[5]), uint8(n[6])}}
}
