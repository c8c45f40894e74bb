// Writes the StepLog of a run. The executors call it only while Meters::step_recorder is set.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/containers/prefetch.hpp"
#include "core/hosting/timer_labels.hpp"
#include "core/link_rule.hpp"
#include "core/protocol.hpp"
#include "simulator/engine/steps/step_log.hpp"

namespace conclave {

struct Agent;
struct Carried;
struct Simulation;
struct TcpMessage;

/// Several threads may call it at once, each for its own agents.
class StepRecorder final : private TimerLabels {
 public:
  /// Borrows both, and attaches itself to the simulation unless the agents alone exceed the log's limit.
  StepRecorder(Simulation& simulation, StepLog& log);
  ~StepRecorder();
  StepRecorder(const StepRecorder&) = delete;
  StepRecorder& operator=(const StepRecorder&) = delete;

  /// The input of a step. `message` is null unless the input is a message.
  struct Cause {
    const Input& input;
    const Carried* message;
    Time arrived;
  };

  /// Begins to load what prefetch_next_step() reads.
  [[gnu::always_inline]] void prefetch_list(AgentId agent) const { prefetch_bytes(&log_.agents[index(agent)]); }
  /// Begins to load the memory that the agent's next step will be written to, which is never in the cache.
  [[gnu::always_inline]] void prefetch_next_step(AgentId agent) const {
    const std::vector<LoggedStep>& steps = log_.agents[index(agent)].steps;
    prefetch_bytes(steps.data() + steps.size(), sizeof(LoggedStep));
  }

  // Each of these comes before the effects are executed.
  void note_step(const Agent& agent, const Cause& cause, Time done, const Outbox& effects);
  /// A process reports the two halves of a step apart, because a pause can lie between them.
  void note_process_input(const Agent& agent, const Cause& cause);
  void note_process_effects(const Agent& agent, Time done, const Outbox& effects);
  void note_host_step(const Agent& agent, Time now, const Outbox& effects);

  void note_executor_wait(const Agent& agent, TimeWindow wait);
  void note_transfer(const Agent& from, std::uint64_t message);
  void note_missed(const Agent& to, const Carried& message, Time now);
  /// The passage of a message's last bytes under TCP.
  struct TcpPassage {
    Time released;  ///< When the connection gave them to the link's queue.
    Time leaves;    ///< When they entered the link.
    Duration repair{};
    FaultSources lost_to{};
    Duration delay{};
    FaultSources delayed_by{};
  };
  void note_tcp_copy(const Agent& from, AgentId to, const TcpMessage& message, const TcpPassage& passage);

  /// Frees the log and detaches the recorder if the log is over its limit. Requires that no agent is running.
  void enforce_limit();
  /// Completes the log after the last step.
  void conclude();

 private:
  /// The most different labels of timers. Further ones are ignored, so their timers stay unnamed.
  static constexpr std::size_t kLabelTextsMax = 256;

  void label(AgentId agent, TimerKey key, std::string_view text) override;

  void detach();
  StepDetails& details_of(AgentId agent);
  static void describe_input(const Cause& cause, LoggedStep& step);
  void add_effects(const Agent& agent, Time done, const Outbox& effects, LoggedStep& step);
  void note_delays(const Agent& to, const Carried& message, std::uint32_t step);
  std::uint32_t main_delaying_fault(AgentId to, const TcpMessage& message, const FaultSources& sources) const;

  Simulation& simulation_;
  StepLog& log_;
  std::atomic<std::uint64_t> steps_ = 0;
  std::map<std::string, std::uint32_t, std::less<>> label_positions_;
};

}  // namespace conclave
