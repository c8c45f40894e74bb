#include "core/options/recording.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "core/estimates/duration_fit.hpp"
#include "core/time.hpp"

namespace conclave {

namespace {

__extension__ using RecordingProduct = unsigned __int128;

/// Options are read from a Value again whenever they are derived. So that the rows need no copy, the Value holds only
/// a handle, in its `text`, which a map does not use otherwise and which is never written out.
class AttachedRows {
 public:
  static AttachedRows& all() {
    static AttachedRows instance;
    return instance;
  }

  std::string handle_of(const std::shared_ptr<const RecordedCalls>& rows) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(rows_, [](const auto& entry) { return entry.second.expired(); });
    for (const auto& [handle, known] : rows_)
      if (known.lock() == rows) return handle;
    return rows_.emplace("rows " + std::to_string(++handles_), rows).first->first;
  }
  std::shared_ptr<const RecordedCalls> find(const std::string& handle) {
    const std::scoped_lock lock(mutex_);
    const auto found = rows_.find(handle);
    return found == rows_.end() ? nullptr : found->second.lock();
  }

 private:
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<const RecordedCalls>> rows_;
  std::uint64_t handles_ = 0;
};

}  // namespace

template <>
struct Choices<CallRecording::Failures> {
  static constexpr std::pair<CallRecording::Failures, std::string_view> kNames[] = {
      {CallRecording::Failures::skip, "skip"}, {CallRecording::Failures::replay, "replay"}};
};

const ParamTable& RecordingColumns::params() {
  static const auto table =
      Params<RecordingColumns>()
          .add("duration", &RecordingColumns::duration, "title of the time from the start of a call to its end")
          .add("first_token", &RecordingColumns::first_token, "title of the time to the first token")
          .add("input_tokens", &RecordingColumns::input_tokens, "title of the input tokens, cached ones included")
          .add("cached_tokens", &RecordingColumns::cached_tokens, "title of the cached input tokens")
          .add("output_tokens", &RecordingColumns::output_tokens, "title of the output tokens")
          .add("model", &RecordingColumns::model, "title of the model's name")
          .add("error", &RecordingColumns::error, "title of the error or the HTTP status")
          .add("key", &RecordingColumns::key, "title of the key of a reply")
          .add("text", &RecordingColumns::text, "title of the text of a reply");
  return table;
}

namespace {

Params<CallRecording> make_recording_params(RecordingUse use) {
  Params<CallRecording> table;
  table
      .require("file", &CallRecording::file, "a table of calls, LLMPerf's individual responses, or OpenTelemetry spans")
      .add("model", &CallRecording::model, "the model whose calls are taken; required if the file has several")
      .add("columns", &CallRecording::columns, "titles of the columns, if they are not the usual ones")
      .add("where", &CallRecording::where, "only the rows with these values are calls, as in `{ region: eu }`");
  if (use == RecordingUse::tokens) return table;

  table.add("time_unit", &CallRecording::time_unit, "duration of the number 1 in a table's columns that give no unit",
            {.least = Duration(1)});
  if (use == RecordingUse::replies) return table;

  table
      .add("first_token", &CallRecording::first_token,
           "time to the first token of the calls for which the file lacks it, if their lengths are too similar for a "
           "fit")
      .add("scale", &CallRecording::scale,
           "whether a call's duration is fitted to its output tokens; otherwise it takes the recorded duration")
      .add("failures", &CallRecording::failures,
           "`skip` leaves out the refused and failed calls, and `replay` samples them like the others");
  return table;
}

}  // namespace

const ParamTable& recording_params(RecordingUse use) {
  static const Params<CallRecording> tables[] = {make_recording_params(RecordingUse::timing),
                                                 make_recording_params(RecordingUse::tokens),
                                                 make_recording_params(RecordingUse::replies)};
  return tables[static_cast<std::size_t>(use)];
}

std::optional<RecordingUse> recording_use(const ParamTable* section) {
  if (!section) return std::nullopt;
  for (const RecordingUse use : {RecordingUse::timing, RecordingUse::tokens, RecordingUse::replies})
    if (section == &recording_params(use)) return use;
  return std::nullopt;
}

std::optional<CallRecording> read_recording_option(const Value& value, RecordingUse use, Diagnostics& diagnostics) {
  if (!value.is_scalar() && !value.is_map()) {
    params_detail::wrong_type(value, "the name of a file, or a map of options", diagnostics);
    return std::nullopt;
  }

  Value written = value.is_map() ? value : Value::map(value.at);
  if (value.is_scalar()) written.set("file", value);

  const std::size_t errors = diagnostics.count();
  CallRecording recording;
  recording_params(use).read(written, &recording, diagnostics);
  if (diagnostics.count() != errors) return std::nullopt;

  recording.rows = AttachedRows::all().find(written.text);
  return recording;
}

Value write_recording_option(const CallRecording& recording, RecordingUse use) {
  if (recording.file.empty()) return {};

  Value option = recording_params(use).write(&recording);
  std::erase_if(option.entries,
                [](const Value::Entry& entry) { return entry.value.is_map() && entry.value.entries.empty(); });
  if (recording) attach_rows(option, recording.rows);
  return option;
}

void attach_rows(Value& option, const std::shared_ptr<const RecordedCalls>& rows) {
  option.text = AttachedRows::all().handle_of(rows);
}

Duration RecordedCall::duration_with(std::uint64_t output_tokens) const {
  if (tokens.output == 0) return duration;
  const RecordingProduct writing =
      RecordingProduct{static_cast<std::uint64_t>((duration - first_token).count())} * output_tokens / tokens.output;
  const auto longest = static_cast<RecordingProduct>(kLongestDuration.count());
  return first_token + Duration(static_cast<std::int64_t>(std::min(writing, longest)));
}

const RecordedCall& CallRecording::sample(std::uint64_t word) const {
  return rows->calls[static_cast<std::size_t>((RecordingProduct{word} * rows->calls.size()) >> 64)];
}

Duration CallRecording::duration_of(const RecordedCall& row, std::uint64_t output_tokens, std::uint64_t word) const {
  if (!scale || row.tokens.output == 0 || row.tokens.output == output_tokens) return row.duration;
  if (!rows->fit) return row.duration_with(output_tokens);
  const Duration fixed = rows->has_first_tokens ? row.first_token : Duration();
  return rows->fit->duration({row.tokens.output, fixed, row.duration}, output_tokens, word);
}

std::optional<std::size_t> CallRecording::find(std::string_view key) const {
  const auto found = rows->keys.find(key);
  return found == rows->keys.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace conclave
