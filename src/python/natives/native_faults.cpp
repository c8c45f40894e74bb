// Functions of `_conclave` for the faults that act within a step: a stop after a change of a file
// (conclave/_applications/_file_changes.py), and the division of a write into segments.

#include <set>
#include <string>
#include <vector>

#include "core/assert.hpp"
#include "core/faults/stream_segmenter.hpp"
#include "core/hosting/file_changes.hpp"
#include "core/hosting/file_host.hpp"
#include "core/reporting.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

/// Null if the protocol sees no disk.
const FileHost* current_file_host() {
  return dynamic_cast<const FileHost*>(current_step().view->disk);
}

bool reports_file_changes() {
  const FileHost* host = current_file_host();
  return host && (AllFileChanges::wanted() || host->counts_writes());
}

template <class Kind>
Kind described_change(Arguments given) {
  return {.operation = as<std::string>(given[0]), .file = as<std::string>(given[1]), .line = as<std::string>(given[2])};
}

/// Returns true if the process stops after this change.
bool report_file_change(FileChanged event) {
  const FileHost* host = current_file_host();
  CONCLAVE_ASSERT(host);
  const FileHost::Change change = host->count_change();
  event.write = change.write;
  current_step().out->emit(std::move(event));
  return change.is_last;
}

/// In ascending order.
std::vector<std::uint64_t> segment_cuts(AgentId peer, std::uint64_t size_bytes) {
  std::set<std::uint64_t> offsets;
  if (const Context* context = ContextScope::current(); context && context->view && !collecting_garbage)
    StreamInterceptor::each<StreamSegmenter>(
        *context->view, [&](StreamSegmenter& segmenter) { segmenter.add_cuts(peer, size_bytes, offsets); });
  return {offsets.begin(), offsets.end()};
}

const bool registered =
    add_phrases({{"file_changed", "changes {file} ({operation} at {line}, write {write})"},
                 {"file_change_prevented", "stops before it changes {file} ({operation} at {line})"}}) &&
    add_native<0>("reports_file_changes", [](Arguments) { return reports_file_changes(); }) &&
    add_native<3>("file_changed",
                  [](Arguments given) { return report_file_change(described_change<FileChanged>(given)); }) &&
    add_native<3>("file_change_prevented",
                  [](Arguments given) { current_step().out->emit(described_change<FileChangePrevented>(given)); }) &&
    add_native<2>("segment_cuts",
                  [](Arguments given) { return segment_cuts(as<AgentId>(given[0]), as<std::uint64_t>(given[1])); });

}  // namespace

}  // namespace conclave::python
