// Whether an agent's own behaviour, such as `silent`, excuses it from a liveness property. Checkers and causes ask one
// of three questions, which depends on the thing that they judge:
//
//   the thing     for example                                    question
//   work          a request, or a message on its way             for_work()
//   a state       a place in a tree, or an entry in a list       for_state()
//   an event      a report that the agent has just emitted       for_event()
//
//   if (AgentExcuses(roster).for_event(event.agent).is_permanent) return;
//
// A downtime is no excuse in this sense; FaultTimeline knows those. Safety properties ask Roster::truthful().
#pragma once

#include "core/roster.hpp"

namespace conclave {

/// The answer to a question. It converts to false if there is no excuse.
struct AgentExcuse {
  /// The period of the behaviour. Of several, it is one without an end, or else the earliest.
  TimeWindow period{kNever, kNever};
  /// True if nothing is owed after the period either.
  bool is_permanent = false;

  explicit operator bool() const { return period.from != kNever; }
};

class AgentExcuses {
 public:
  /// Considers the behaviours that give at least this standing. Borrows the roster.
  explicit AgentExcuses(const Roster& roster, Standing least = Standing::excused)
      : AgentExcuses(roster.standings(), least) {}
  AgentExcuses(const Standings& standings, Standing least) : standings_(&standings), least_(least) {}

  /// Asks about work that needs `party`, and that was open in this period, ends included. If the stack of the work's
  /// owner retries, an excuse that ends only interrupts the deadline. Otherwise the work may be lost, so the excuse is
  /// permanent.
  AgentExcuse for_work(AgentId party, TimeWindow open, AgentId owner) const {
    AgentExcuse excuse = during(party, open);
    if (excuse && !standings_->retries(owner)) excuse.is_permanent = true;
    return excuse;
  }
  AgentExcuse for_work(AgentId owner, TimeWindow open) const { return for_work(owner, open, owner); }

  /// Asks about a state that the agent lacks at `now`, and had to reach in the period `allowed`. It can still reach the
  /// state after its behaviour, so the excuse lapses `within` after that has ended.
  AgentExcuse for_state(AgentId id, TimeWindow allowed, Duration within, Time now) const;

  /// Asks about something that the agent does at this time. With kNever, only a permanent excuse counts.
  AgentExcuse for_event(AgentId id, Time at) const { return during(id, {at, at}); }
  /// The time is that of the event which is being observed, or the end of the run once that is over.
  AgentExcuse for_event(AgentId id) const { return for_event(id, standings_->now()); }

 private:
  AgentExcuse during(AgentId id, TimeWindow period) const {
    return index(id) < standings_->excuses_.size() ? find(id, period) : AgentExcuse();
  }
  AgentExcuse find(AgentId id, TimeWindow period) const;

  const Standings* standings_;
  Standing least_;
};

}  // namespace conclave
