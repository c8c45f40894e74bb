#include "run/results/trace_recorder.hpp"

#include <utility>

#include "run/results/report.hpp"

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
  room_ = events;
  on_omitted_ = std::move(on_omitted);
}

void TraceRecorder::observe(const Event& event) {
  if (!open_) return;
  if (room_ == 0) {
    open_.reset();
    return on_omitted_();
  }
  room_--;
  open_->writer.observe(event);
  open_->ladder.observe(event);
}

void TraceRecorder::close() {
  if (!open_) return;
  open_->file.close();
  write_file(folder_ / kLadderFile, open_->ladder.ladder().json());
}

}  // namespace conclave
