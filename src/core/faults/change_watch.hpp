// Finds the first step in which a behaviour changes anything. A behaviour's own reports state its intention, so a run
// does not take them alone for an effect.
//
// An instance of the protocol is *undisturbed* as long as it gets exactly the agent's inputs, and exactly its effects
// leave the behaviour. The agent acts like an honest one as long as one of its instances is undisturbed.
//
// - A shortened timer changes nothing until its expiry makes the protocol do more than set timers.
// - Several instances have timers and events of their own, so only their messages and requests are compared. Their
//   timers expire in separate steps, so all steps of one instant are compared together.
//
// So a behaviour that alters, drops, delays or adds messages has changed something when other bytes leave for a
// receiver, or leave in another instant, or when the protocol does not get an input as it arrived. One that overrules a
// `context` has done so when the replica accepts an invalid request, or refuses a valid one. A `fault_injected` about
// an unchanged message stays in the trace, but has no `faults`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "core/faults/first_change.hpp"
#include "core/protocol.hpp"

namespace conclave {

/// Code that lets a behaviour change a protocol's decision by other means than inputs and effects calls this whenever
/// that happens. It counts for the behaviours whose steps are in progress on this thread.
void note_unseen_change();

class ChangeWatch {
 public:
  /// Borrows `result`.
  explicit ChangeWatch(FirstChange& result) : result_(result) {}

  /// True if no further step needs to be watched.
  bool is_done() const { return result_.is_certain(); }

  /// Borrows the view and the input until end_step(). `first` is the instance that the behaviour wraps, and `depth`
  /// the layer of the behaviour's own timers and work.
  void begin_step(const View& view, const Input& input, const Protocol& first, std::uint32_t depth);
  /// An instance has handled an input within this step.
  void note_inner_step(const Protocol& instance, const View& view, const Input& input, const Outbox& wanted);
  /// `done` is what the behaviour has made of the step, and `spent` the time that it has taken.
  void end_step(std::span<const Effect> done, Duration spent);

 private:
  struct Instance {
    const Protocol* protocol;
    bool is_undisturbed;
    std::uint32_t inputs_given = 0;  ///< How often it has got the input of this step.
    /// The messages that it has wanted in this instant, and those that have left, as far as they differ.
    std::vector<Effect> wanted{};
    std::vector<Effect> left{};
  };

  Instance& find_or_add(const Protocol& protocol);
  void close_instant();
  bool is_owed_input(const Input& input) const;
  bool is_own_effect(const Effect& effect) const;
  bool keeps_other_effects(std::span<const Effect> done, Duration spent);
  bool keeps_timer(const SetTimer& wanted, const SetTimer& done);

  FirstChange& result_;
  std::vector<Instance> instances_;  ///< The wrapped instance comes first.
  std::set<TimerKey> early_timers_;  ///< The pending timers that will expire sooner than without the behaviour.
  Time instant_ = kNever;            ///< The time of the latest step.
  bool is_first_step_ = true;

  // The step in progress.
  const View* view_ = nullptr;
  const Input* input_ = nullptr;
  std::uint32_t depth_ = 0;
  std::uint64_t unseen_changes_before_ = 0;
  bool is_early_step_ = false;
  bool has_other_input_ = false;       ///< An instance has got a timer, or the like, that the agent has not got.
  std::vector<Effect> other_effects_;  ///< The wanted effects that are neither messages nor reports.
  Duration wanted_spent_{};
};

}  // namespace conclave
