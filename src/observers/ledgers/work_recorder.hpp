// The sources of a run's work ledger. A source follows one family's units through the events. The outcome and the
// liveness checkers of that family read the same instance, so a verdict and a latency cannot disagree. With records of
// its own, a checker could pass a deadline of 1 s while the results report a worst latency of 2 s. As a cost, a source
// also keeps the number of each unit's first event, so that a verdict can point to it.
//
// The search computes no results, so there each checker has its own source of the same class.
//
// A user's component can hand a shipped checker other records, so it gets a stand-in for the recorder. A WorkView then
// has its own instance of each source that reads only emitted records. The sources of units of work also need the
// offers and the faults, which the component may never get, so they stay those of the run.
#pragma once

#include <memory>
#include <typeindex>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/results/observer_list.hpp"

namespace conclave {

/// Subscribe it after its readers are constructed: behind the FaultRecorder, and ahead of them.
class WorkRecorder final : public Observer {
 public:
  WorkRecorder() = default;
  /// Stands for the recorder of `run` in the facts of a user's component, and borrows `run`. It is not subscribed.
  explicit WorkRecorder(const RunFacts& run) : run_(&run) {}

  /// Returns a source that belongs to the reader alone, or null if the reader must use source().
  ///
  /// A user's component can hold a shipped reader, and hand it records that it has selected or translated. A source
  /// that needs only emitted records must then follow those. The other sources also need kinds of events for which the
  /// component may not have asked, so they follow the run.
  template <class Source>
  static std::unique_ptr<Source> own_source(const RunFacts& facts) {
    if (facts.work && !facts.work->run_) return nullptr;
    auto own = std::make_unique<Source>(facts);
    if (facts.work && needs_more_than_records(own->interests())) own.reset();
    return own;
  }

  /// Makes the source at its first use.
  template <class Source>
  const Source& source(const RunFacts& facts) {
    if (run_) return run_->work->source<Source>(*run_);
    for (const Entry& entry : sources_)
      if (entry.type == typeid(Source)) return static_cast<const Source&>(*entry.source);
    auto made = std::make_unique<Source>(facts);
    const Source& fresh = *made;
    routes_.add(*made);
    sources_.push_back({typeid(Source), std::move(made)});
    return fresh;
  }

  EventKinds interests() const override { return routes_.interests(); }
  bool reads_record(const RecordType& kind) const override { return routes_.reads_record(kind); }
  bool follows_agent(AgentId agent) const override { return routes_.follows_agent(agent); }
  void observe(const Event& event) override { routes_.notify(event); }

 private:
  static bool needs_more_than_records(EventKinds interests) {
    for (int number = 0; number < kEventKinds; number++)
      if (const auto kind = static_cast<EventKind>(number); kind != EventKind::emitted && interests.contains(kind))
        return true;
    return false;
  }

  struct Entry {
    std::type_index type;
    std::unique_ptr<Observer> source;
  };
  /// It is null in the recorder of a run itself.
  const RunFacts* run_ = nullptr;
  std::vector<Entry> sources_;
  ObserverList routes_;
};

/// Gives a reader a source: the run's instance, or one of its own (WorkRecorder::own_source()).
template <class Source>
class WorkView {
 public:
  explicit WorkView(const RunFacts& facts)
      : own_(WorkRecorder::own_source<Source>(facts)),
        source_(own_ ? own_.get() : &facts.work->source<Source>(facts)),
        interests_(source_->interests()) {}

  /// The reader passes on at least the events of the source's interests, before it reads the source.
  [[gnu::always_inline]] void observe(const Event& event) {
    if (own_ && interests_.contains(event.kind)) own_->observe(event);
  }
  /// Whether the reader must pass on records of this kind, and the deliveries and timers of this agent.
  bool reads_record(const RecordType& kind) const { return own_ && own_->reads_record(kind); }
  bool follows_agent(AgentId agent) const { return own_ && own_->follows_agent(agent); }
  const Source& operator*() const { return *source_; }
  const Source* operator->() const { return source_; }

 private:
  std::unique_ptr<Source> own_;
  const Source* source_;
  EventKinds interests_;
};

}  // namespace conclave
