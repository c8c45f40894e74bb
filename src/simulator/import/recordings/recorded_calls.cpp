#include "simulator/import/recordings/recorded_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/estimates/duration_fit.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/recordings/call_selection.hpp"

namespace conclave {

namespace {

/// The times of an answered call. `assumed` is the time to the first token if the call lacks it.
RecordedCall timed_call(const CallSelection& selection, const MeasuredCall& call, Duration assumed) {
  if (!call.duration) throw selection.missing(call, CallField::duration);
  if (call.first_token > call.duration)
    throw CellError(selection.place(call, CallField::first_token),
                    fmt::format("the first token comes after {}, but the call takes only {}", text(*call.first_token),
                                text(*call.duration)),
                    "the duration must include the time to the first token; check the units too");
  return {.first_token = call.first_token.value_or(std::min(assumed, *call.duration)), .duration = *call.duration};
}

/// The times to the first token count only if all calls have their own.
void fit_durations(const std::vector<MeasuredCall>& calls, RecordedCalls& rows) {
  rows.has_first_tokens = std::ranges::all_of(calls, [](const MeasuredCall& call) {
    return call.status != RecordedCall::Status::answered || call.first_token;
  });

  std::vector<DurationFit::Point> points;
  for (const RecordedCall& row : rows.calls)
    if (row.tokens.output > 0)
      points.push_back({row.tokens.output, rows.has_first_tokens ? row.first_token : Duration(), row.duration});
  if (std::optional<DurationFit> fit = DurationFit::of(std::move(points)))
    rows.fit = std::make_shared<const DurationFit>(std::move(*fit));
}

void note_lacking_times(const std::vector<MeasuredCall>& calls, const CallRecording& option, const DurationFit* fit,
                        std::vector<std::string>& notes) {
  std::size_t answered = 0, without_output = 0, without_first_token = 0;
  for (const MeasuredCall& call : calls) {
    if (call.status != RecordedCall::Status::answered) continue;
    answered++;
    without_output += call.output.value_or(0) == 0;
    without_first_token += !call.first_token;
  }

  if (option.first_token && without_first_token == 0)
    notes.emplace_back("`first_token` has no effect, because all calls have their own");
  if (!option.scale) return;
  if (without_output > 0)
    notes.push_back(fmt::format("{} of {} output tokens, so their durations do not follow a call's length",
                                without_output, counted(answered, "call lacks", "calls lack")));
  if (fit && without_first_token > 0)
    notes.push_back(fmt::format(
        "{} of {} the time to the first token; the durations are fitted as {:.3f} s + {:.2f} ms per output token{}",
        without_first_token, counted(answered, "call lacks", "calls lack"), fit->intercept_ns() / 1e9,
        fit->slope_ns() / 1e6, option.first_token ? ", which `first_token` does not change" : ""));
  if (!fit && !option.first_token && without_first_token > 0 && without_output < answered)
    notes.push_back(
        fmt::format("{} of {} the time to the first token, and a fit finds none, so their whole duration grows with "
                    "the output tokens; set `first_token`, or `scale: false`",
                    without_first_token, counted(answered, "call lacks", "calls lack")));
}

RecordedCalls timings_of(CallSelection& selection, const CallRecording& option, std::vector<std::string>& notes) {
  if (option.failures == CallRecording::Failures::skip) selection.keep_answered("; `failures: replay` keeps them");

  // Durations that scale need the counts of all calls or of none.
  const bool some_counted = std::ranges::any_of(selection.calls(), has_token_counts);
  if (some_counted && option.scale) selection.keep_counted();
  const bool all_counted = std::ranges::none_of(selection.calls(), lacks_token_counts);
  RecordedCalls rows{.has_durations = true, .has_tokens = all_counted || (some_counted && option.scale)};

  for (const MeasuredCall& call : selection.calls()) {
    if (call.status != RecordedCall::Status::answered) {
      rows.calls.push_back({.duration = call.duration.value_or(Duration{}), .status = call.status});
      continue;
    }
    RecordedCall& row = rows.calls.emplace_back(timed_call(selection, call, option.first_token.value_or(Duration{})));
    row.tokens = rows.has_tokens ? selection.tokens(call) : RecordedTokens{.output = call.output.value_or(0)};
  }

  if (option.scale) fit_durations(selection.calls(), rows);
  note_lacking_times(selection.calls(), option, rows.fit.get(), notes);
  return rows;
}

RecordedCalls token_counts_of(CallSelection& selection) {
  selection.keep_answered("");
  selection.keep_counted();
  RecordedCalls rows{.has_tokens = true};
  for (const MeasuredCall& call : selection.calls()) rows.calls.push_back({.tokens = selection.tokens(call)});
  return rows;
}

/// Tokens and durations are taken if any reply has them, and then all must.
RecordedCalls replies_of(CallSelection& selection, Table& table) {
  table.require(CallField::key);
  table.require(CallField::text);
  selection.keep_answered("");

  const std::vector<MeasuredCall>& calls = selection.calls();
  RecordedCalls rows{
      .has_durations = std::ranges::any_of(calls, [](const MeasuredCall& call) { return call.duration.has_value(); }),
      .has_tokens = std::ranges::any_of(calls, [](const MeasuredCall& call) { return call.input || call.output; })};
  for (const MeasuredCall& call : calls) {
    const Table::Cell key = table.cell(call.row, CallField::key), reply = table.cell(call.row, CallField::text);
    if (!key.text || key.text->empty()) throw selection.missing(call, CallField::key);
    if (!reply.text) throw selection.missing(call, CallField::text);
    if (const auto [earlier, added] = rows.keys.try_emplace(*key.text, rows.calls.size()); !added)
      throw CellError(selection.place(call, CallField::key),
                      fmt::format("the key `{}` is also that of the reply in line {}", cut_off(*key.text, 60),
                                  table.place(calls[earlier->second].row).line),
                      "expected one reply for each key");

    if (rows.has_durations && !call.duration)
      throw CellError(selection.place(call, CallField::duration), "the reply has no `duration`, but others have",
                      "give a duration for all replies or for none");
    RecordedCall& row = rows.calls.emplace_back(rows.has_durations ? timed_call(selection, call, {}) : RecordedCall{});
    if (rows.has_tokens) row.tokens = selection.tokens(call);
    rows.texts.push_back(*reply.text);
  }
  return rows;
}

RecordedCalls parse_recorded_calls(std::string_view text, const CallRecording& option, RecordingUse use,
                                   const TableMessages& messages) {
  const CallRequest request{.titles = option.columns,
                            .where = option.where,
                            .time_unit = option.time_unit,
                            .durations = use != RecordingUse::tokens,
                            .replies = use == RecordingUse::replies};
  return reporting_position(messages, [&] {
    CallTable file(text, request, messages.report);
    Table& table = file.table();
    if (use == RecordingUse::timing && !(table.find(CallField::start) && table.find(CallField::end)))
      table.require(CallField::duration);

    CallSelection selection(table, request, messages.report);
    selection.keep_model(option.model);
    RecordedCalls rows = use == RecordingUse::timing   ? timings_of(selection, option, messages.report.notes)
                         : use == RecordingUse::tokens ? token_counts_of(selection)
                                                       : replies_of(selection, table);

    table.report_columns();
    return rows;
  });
}

}  // namespace

RecordedCalls read_recorded_calls(std::string_view text, const CallRecording& option, RecordingUse use,
                                  const TableMessages& messages) {
  const ParseKey key("calls", text, use, write_recording_option(option, use));
  return parse_once(key, messages,
                    [&](const TableMessages& own) { return parse_recorded_calls(text, option, use, own); });
}

}  // namespace conclave
