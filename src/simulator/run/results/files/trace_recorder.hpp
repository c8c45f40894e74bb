// The trace of a run and its ladder, in a run folder. A trace with a limit is given up when it exceeds that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "simulator/run/results/files/divergence_watch.hpp"
#include "simulator/trace/format/trace_writer.hpp"
#include "simulator/trace/ladder.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

/// The most events of a trace with `results.trace: small`, which is about 3 MB.
inline constexpr std::uint64_t kSmallTraceEventsMax = 20'000;

class TraceRecorder final : public Observer {
 public:
  /// Throws OutputError, as do observe() and close().
  TraceRecorder(const std::filesystem::path& folder, bool compressed, std::string_view header, const Roster& roster);

  /// Requires that no event has been observed.
  void set_priorities(TraceWriter::PriorityOf priority_of) { open_->writer.set_priorities(std::move(priority_of)); }
  /// Gives the trace up if it gets more events, or if far more messages are sent, and then calls `on_omitted`.
  void limit(std::uint64_t events, std::function<void()> on_omitted);
  /// Ends the trace soon after it differs from that of a concurrent run, and then calls `on_cut`.
  void cut_after_divergence(DivergenceWatch watch, std::function<void()> on_cut);

  EventKinds interests() const override { return open_ && !is_cut_ ? EventKinds::all() : EventKinds{}; }
  void observe(const Event& event) override;
  /// Completes both files, unless the trace was given up.
  void close();

 private:
  struct OpenTrace {
    OpenTrace(const std::filesystem::path& folder, bool compressed, std::string_view header, const Roster& roster);

    Output file;
    TraceWriter writer;
    LadderBuilder ladder;
  };

  const std::filesystem::path folder_;
  std::optional<OpenTrace> open_;
  std::uint64_t room_ = ~std::uint64_t{0};  ///< The number of events that the trace can still take.
  std::uint64_t messages_ = 0;
  std::uint64_t messages_max_ = ~std::uint64_t{0};
  std::function<void()> on_omitted_;
  std::optional<DivergenceWatch> watch_;
  std::function<void()> on_cut_;
  bool is_cut_ = false;
};

}  // namespace conclave
