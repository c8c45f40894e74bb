#include "observers/ledgers/user_work.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/text/wording.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

namespace {

// Python finds the three records by name, so they must be registered although no built-in code makes one.
const bool registered = add_phrases({{WorkUnitStarted().type->name, "starts unit {number} of {kind}"},
                                     {WorkUnitReached().type->name, "lets unit {number} of {kind} wait for {stage}"},
                                     {WorkUnitEnded().type->name, "ends unit {number} of {kind}"}});

}  // namespace

UserWork::Kind::Kind(const UserWork& work, WorkKind about)
    : account(std::move(about), work.faults_,
              [&work, this](Time until, const WorkAccount::Visit& visit) { work.list_units(*this, until, visit); }) {}

UserWork::UserWork(const RunFacts& facts)
    : facts_(facts), roster_(facts.roster), faults_(facts), offers_(facts, faults_) {
  for (const Group& group : roster_.groups())
    if (const std::string_view kind = served_by(group); is_marked_by_work_events(kind) && group.agents.count > 0)
      add_workload(kind_called(kind, WorkRole::workload), group);
}

void UserWork::add_workload(Kind& kind, const Group& group) {
  if (kind.groups.insert(group.agents.first).second) kind.account.declare(declared_period(facts_, group));
}

EventKinds UserWork::interests() const {
  return OfferLog::kInterests;
}

bool UserWork::reads_record(const RecordType& kind) const {
  return !work_trackers().empty() || FaultTimeline::reads_record(kind) ||
         is_kind_among<WorkUnitStarted, WorkUnitEnded>(kind);
}

void UserWork::observe(const Event& event) {
  now_ = event;
  faults_.observe(event);
  offers_.observe(event);

  if (event.kind != EventKind::emitted) return;
  for (const WorkTracker track : work_trackers()) track(event, roster_, *this);
  if (const auto* started = event.record->as<WorkUnitStarted>())
    on_started(*started);
  else if (const auto* ended = event.record->as<WorkUnitEnded>();
           ended && (roster_.truthful(event.agent) || ended->owner.value_or(event.agent) == event.agent))
    end(ended->kind, {index(ended->owner.value_or(event.agent)), ended->number}, !ended->failed);
}

void UserWork::on_started(const WorkUnitStarted& started) {
  if (kinds_.size() >= kKindsMax && !kinds_.contains(started.kind)) {
    ignored_++;
    return;
  }

  Kind& kind = kind_called(started.kind, WorkRole::workload);
  const Key key{index(now_.agent), started.number};
  if (kind.units.is_open(key)) return;

  WorkUnit unit{.owner = now_.agent, .number = started.number, .offered = now_.time, .started = now_.time};
  unit.event = now_;
  if (offers_.has(now_.agent, started.request)) {
    unit.offered = offers_.offered(now_.agent, started.request);
    kind.served.add(now_.agent, started.request);
    add_workload(kind, roster_.group_of(now_.agent));
  } else if (started.request > 0 && roster_.truthful(now_.agent)) {
    unknown_requests_++;
  }
  kind.units.start(key, unit);
}

UserWork::Kind& UserWork::kind_called(std::string_view name, WorkRole role) {
  if (const auto known = kinds_.find(name); known != kinds_.end()) return known->second;
  const std::string_view marks =
      role == WorkRole::tracked ? "a work tracker" : "the events `work_unit_started` and `work_unit_ended`";
  WorkKind about{.name = std::string(name),
                 .definition = fmt::format("a unit of work, marked by {}", marks),
                 .role = role,
                 .parties = role == WorkRole::tracked ? WorkParties::none : WorkParties::owner};
  return kinds_.try_emplace(std::string(name), *this, std::move(about)).first->second;
}

void UserWork::begin(std::string_view kind, const Key& key) {
  KeyedUnits& units = kind_called(kind, WorkRole::tracked).units;
  if (units.is_open(key)) return;
  units.start(key, {.owner = now_.agent, .number = key[0], .part = key[1], .offered = now_.time, .started = now_.time});
}

void UserWork::end(std::string_view kind, const Key& key, bool done) {
  if (const auto known = kinds_.find(kind); known != kinds_.end()) known->second.units.end(key, now_, done);
}

void UserWork::completed(std::string_view kind, Duration elapsed) {
  WorkUnit unit{.owner = now_.agent, .offered = now_.time - elapsed, .started = now_.time - elapsed};
  unit.end(now_.time, true);
  unit.end_event = now_;
  kind_called(kind, WorkRole::tracked).units.add(unit);
}

void UserWork::list_units(const Kind& kind, Time until, const WorkAccount::Visit& visit) const {
  kind.units.each(visit);
  for (const AgentId first : kind.groups)
    for (const AgentId id : roster_.group_of(first).agents) offers_.each_unserved(id, kind.served, 1, until, visit);
}

std::vector<const WorkAccount*> UserWork::accounts() const {
  std::vector<const WorkAccount*> all;
  all.reserve(kinds_.size());
  for (const auto& [name, kind] : kinds_) all.push_back(&kind.account);
  return all;
}

const WorkAccount* UserWork::account(std::string_view kind) const {
  const auto known = kinds_.find(kind);
  return known == kinds_.end() ? nullptr : &known->second.account;
}

std::vector<Advisory> UserWork::warnings() const {
  Advisories all;
  if (ignored_ > 0)
    all.warn("too_many_work_kinds",
             fmt::format("{} not counted, because a run has at most {} kinds (`kind` of "
                         "`work_unit_started`)",
                         counted(ignored_, "unit of work is", "units of work are"), kKindsMax),
             {{"units", ignored_}, {"kinds_max", kKindsMax}});
  if (unknown_requests_ > 0)
    all.warn(
        "unknown_request",
        fmt::format("{} a `request` that the agent had not been given, so the latency counts from the unit's start",
                    counted(unknown_requests_, "unit of work names", "units of work name")),
        {{"units", unknown_requests_}});
  return all.warnings;
}

}  // namespace conclave
