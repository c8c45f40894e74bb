// Measured calls of a language model, as the value of an option: `recording: calls.csv`. The loader reads the file
// (import/recordings/), so a protocol sees only rows. Copies of an option share the rows.
//
// A simulated call seldom has the length of a recorded one, so the durations are fitted to the output tokens by a line,
// which is extrapolated beyond the longest reply. If the rows are too few or too similar for a fit, the time after the
// first token is proportional to the output. If the file lacks output tokens, a call takes the duration of its row.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/options/row_filter.hpp"
#include "core/params.hpp"

namespace conclave {

class DurationFit;

/// The most calls in one recording.
inline constexpr std::size_t kRecordedCallsMax = 2'000'000;
/// The most input or output tokens of one call.
inline constexpr std::uint32_t kRecordedTokensMax = 1'000'000'000;

struct RecordedTokens {
  std::uint32_t input = 0;  ///< the input tokens, including the `cached` ones
  std::uint32_t cached = 0;
  std::uint32_t output = 0;
  /// The model of a request that a workload replays; empty if its row names none. It borrows from the scenario.
  std::string_view model{};
};

struct RecordedCall {
  enum class Status : std::uint8_t { answered, refused, failed };

  Duration first_token{};  ///< the time from the start of the call to its first token; zero if it was not recorded
  Duration duration{};     ///< the time from the start of the call to its end, which is at least `first_token`
  RecordedTokens tokens{};
  Status status = Status::answered;

  /// The duration of a call like this one with another number of output tokens: the time after the first token grows
  /// in proportion. It is `duration` if the row has no output tokens.
  Duration duration_with(std::uint64_t output_tokens) const;
};

struct RecordedCalls {
  std::vector<RecordedCall> calls;  ///< there is at least one call, and the order is that of the file
  bool has_durations = false;
  bool has_tokens = false;
  /// A recording of replies has the text of each call, and the position of the call with each key.
  std::vector<std::string> texts;
  std::map<std::string, std::size_t, std::less<>> keys;
  /// The fit to a recording of durations. It is null if a call's time after the first token is in proportion to its
  /// output tokens.
  std::shared_ptr<const DurationFit> fit{};
  bool has_first_tokens = true;  ///< if the recording has no times of first tokens, the fit is of whole durations
};

/// The purpose of a recording decides which fields its file must have.
enum class RecordingUse : std::uint8_t {
  /// The file gives durations. Refused and failed calls are kept only with `failures: replay`.
  timing,
  tokens,  ///< the file gives input and output tokens
  replies  ///< the file gives keys and texts; tokens and durations are optional
};

/// The titles of a table's columns. A column that is not named here is found by its usual titles.
struct RecordingColumns {
  std::optional<std::string> duration, first_token, input_tokens, cached_tokens, output_tokens, model, error, key, text;
  static const ParamTable& params();
};

/// The value of an option. It is false if the option was not given, or if the loader has reported an error in its file.
struct CallRecording {
  enum class Failures : std::uint8_t { skip, replay };

  std::string file;
  std::optional<std::string> model;
  Failures failures = Failures::skip;
  bool scale = true;
  std::optional<Duration> first_token;
  std::optional<Duration> time_unit;
  RecordingColumns columns;
  std::shared_ptr<const RecordedCalls> rows;
  RowFilter where{};

  explicit operator bool() const { return rows != nullptr; }
  /// The call that a uniformly random word selects. Requires rows.
  const RecordedCall& sample(std::uint64_t word) const;
  /// The duration of a call with these output tokens that has sampled this answered row. `word` is another random one.
  /// It is the row's own duration if the row has the same output tokens or none. Requires rows.
  Duration duration_of(const RecordedCall& row, std::uint64_t output_tokens, std::uint64_t word) const;
  /// The position of the reply with this key in `rows->calls` and `rows->texts`. Requires rows.
  std::optional<std::size_t> find(std::string_view key) const;
};

/// The keys of the option's long form.
const ParamTable& recording_params(RecordingUse use);
/// The use of an option whose ParamTable::Param::section this is; nothing if the option is not a recording.
std::optional<RecordingUse> recording_use(const ParamTable* section);

/// Reads the short or the long form, and takes the rows that attach_rows() gave the value.
std::optional<CallRecording> read_recording_option(const Value& value, RecordingUse use, Diagnostics& diagnostics);
/// Returns the option's long form, or a null value if the option was not given.
Value write_recording_option(const CallRecording& recording, RecordingUse use);
/// Makes the long form of an option, and its copies, refer to the rows. It does not own them.
void attach_rows(Value& option, const std::shared_ptr<const RecordedCalls>& rows);

template <RecordingUse kUse>
struct RecordingFor : CallRecording {};

using TimingRecording = RecordingFor<RecordingUse::timing>;
using TokenRecording = RecordingFor<RecordingUse::tokens>;
using ReplyRecording = RecordingFor<RecordingUse::replies>;

template <RecordingUse kUse>
struct ParamType<RecordingFor<kUse>> {
  static std::string name() { return "file, or section"; }
  static std::string schema() { return R"({"anyOf":[{"type":"string"},)" + recording_params(kUse).schema() + "]}"; }
  static std::optional<RecordingFor<kUse>> read(const Value& value, Diagnostics& diagnostics) {
    std::optional<CallRecording> recording = read_recording_option(value, kUse, diagnostics);
    return recording ? std::optional(RecordingFor<kUse>{std::move(*recording)}) : std::nullopt;
  }
  static Value write(const RecordingFor<kUse>& recording) { return write_recording_option(recording, kUse); }
};

template <RecordingUse kUse>
struct SectionOf<RecordingFor<kUse>> {
  static const ParamTable* table() { return &recording_params(kUse); }
};

}  // namespace conclave
