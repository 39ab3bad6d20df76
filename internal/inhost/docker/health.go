//go:build dstsim

package docker

import (
	"cmp"
	"time"
)

// A healthConfig is the API's HealthConfig. Zero stands for the default.
type healthConfig struct {
	Test                                          []string
	Interval, Timeout, StartPeriod, StartInterval time.Duration
	Retries                                       int
}

type healthStatus string

const (
	starting  healthStatus = "starting"
	healthy   healthStatus = "healthy"
	unhealthy healthStatus = "unhealthy"
)

type health struct {
	Status        healthStatus
	FailingStreak int
	Log           []healthResult // the last few
}

type healthResult struct {
	Start, End time.Time
	ExitCode   int
	Output     string
}

// command returns the command of the check, or nil if there is none. The images have none.
func (h *healthConfig) command() []string {
	switch {
	case h == nil || len(h.Test) < 2:
	case h.Test[0] == "CMD":
		return h.Test[1:]
	case h.Test[0] == "CMD-SHELL":
		return append([]string{"/bin/sh", "-c"}, h.Test[1:]...)
	}
	return nil
}

// watchHealth runs the health checks of a container that has just started.
func (e *engine) watchHealth(c *container) {
	config, w := c.config.Healthcheck, c.workload
	if config.command() == nil {
		return
	}
	orDefault := func(d, otherwise time.Duration) time.Duration { return cmp.Or(max(d, 0), otherwise) }
	h, over := &health{Status: starting}, func() bool { return !c.runs(w) }
	c.health = h
	spawn(func() {
		for {
			early := func() bool { return h.Status == starting && e.now().Sub(c.started) < config.StartPeriod }
			interval := orDefault(config.Interval, 30*time.Second)
			if early() {
				interval = orDefault(config.StartInterval, 5*time.Second)
			}
			if e.await(interval, over) {
				return
			}
			// A check costs as much as the boot of a client, so it is left out while no one looks.
			if c.status == paused || h.Status == healthy && !c.watched {
				continue
			}
			c.watched = false
			forgiven, result := early(), e.check(c, config.command(), orDefault(config.Timeout, 30*time.Second))
			if over() {
				return
			}
			h.add(result, forgiven, cmp.Or(config.Retries, 3))
		}
	})
}

func (h *health) add(result healthResult, forgiven bool, retries int) {
	const kept = 5
	h.Log = append(h.Log[max(0, len(h.Log)-kept+1):], result)
	if result.ExitCode == 0 {
		h.Status, h.FailingStreak = healthy, 0
	} else if !forgiven {
		if h.FailingStreak++; h.FailingStreak >= retries {
			h.Status = unhealthy
		}
	}
}

func (e *engine) check(c *container, command []string, timeout time.Duration) healthResult {
	x, w := &execution{execConfig: execConfig{Cmd: command}, container: c}, c.workload
	result := healthResult{Start: e.now(), ExitCode: -1, Output: "Health check exceeded timeout"}
	spawn(func() { e.execute(x, w, nil) })
	if e.await(timeout, func() bool { return x.code != nil }) {
		result.ExitCode, result.Output = *x.code, ""
		for _, l := range x.output {
			result.Output += string(l.text)
		}
	} else if x.code = new(-1); x.kill != nil {
		x.kill()
	}
	result.End = e.now()
	return result
}
