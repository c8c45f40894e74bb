#include "simulator/run/results/files/trace_recorder.hpp"

#include <utility>

#include "simulator/run/results/report.hpp"

namespace conclave {

TraceRecorder::OpenTrace::OpenTrace(const std::filesystem::path& folder, bool compressed, std::string_view header,
                                    const Roster& roster)
    : file(folder / (compressed ? kCompressedTraceFile : kTraceFile),
           compressed ? Output::Compression::zstd : Output::Compression::none),
      writer(file, header, roster) {}

TraceRecorder::TraceRecorder(const std::filesystem::path& folder, bool compressed, std::string_view header,
                             const Roster& roster)
    : folder_(folder), open_(std::in_place, folder, compressed, header, roster) {}

void TraceRecorder::limit(std::uint64_t events, std::function<void()> on_omitted) {
  // One window can deliver millions of votes, whose events would all be built and sorted before the first is observed.
  // So their broadcasts already end the trace. The margin is for a run that ends with messages in flight.
  constexpr std::uint64_t kMessageMargin = 10;
  room_ = events;
  messages_max_ = kMessageMargin * events;
  on_omitted_ = std::move(on_omitted);
}

void TraceRecorder::cut_after_divergence(DivergenceWatch watch, std::function<void()> on_cut) {
  watch_ = std::move(watch);
  on_cut_ = std::move(on_cut);
}

void TraceRecorder::observe(const Event& event) {
  if (!open_ || is_cut_) return;
  if (event.kind == EventKind::sent) messages_ += std::uint64_t{event.copy} + 1;
  if (room_ == 0 || messages_ > messages_max_) {
    open_.reset();
    return on_omitted_();
  }

  room_--;
  open_->writer.observe(event);
  open_->ladder.observe(event);
  is_cut_ = watch_ && watch_->has_diverged(open_->ladder.ladder());
  if (is_cut_) on_cut_();
}

void TraceRecorder::close() {
  if (!open_) return;
  open_->file.close();

  // The length of a trace that can have been cut depends on the machine, and so would its ladder.
  if (watch_ && open_->ladder.ladder().events > DivergenceWatch::kEventsPerLook) return;
  write_file(folder_ / kLadderFile, open_->ladder.ladder().json());
}

}  // namespace conclave
