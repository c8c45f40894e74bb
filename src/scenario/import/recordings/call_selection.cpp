#include "scenario/import/recordings/call_selection.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/join_text.hpp"
#include "core/utf8.hpp"
#include "scenario/import/recordings/call_spans.hpp"

namespace conclave {

namespace {

using CallFormat = MeasuredCalls::Format;

/// The first few in backticks.
std::string listed_names(const std::vector<std::string>& names) {
  constexpr std::size_t kListedMax = 8, kNameMax = 60;
  std::vector<std::string> listed;
  for (std::size_t i = 0; i < std::min(names.size(), kListedMax); i++)
    listed.push_back(fmt::format("`{}`", cut_off(names[i], kNameMax)));
  return fmt::format("{}{}", join_text(listed, ", "), names.size() > kListedMax ? " and more" : "");
}

bool is_answered(const MeasuredCall& call) {
  return call.status == RecordedCall::Status::answered;
}

}  // namespace

bool has_token_counts(const MeasuredCall& call) {
  return is_answered(call) && call.input && call.output;
}

bool lacks_token_counts(const MeasuredCall& call) {
  return is_answered(call) && !has_token_counts(call);
}

CallSelection::CallSelection(MeasuredCalls file, const CallRequest& request, std::vector<std::string>& notes)
    : file_(std::move(file)), request_(request), notes_(notes) {
  notes_.insert(notes_.end(), file_.notes.begin(), file_.notes.end());
  for (const CallField field : kCallFields)
    if (request_.titles.given(field) && is_read(request_, field)) require(field);
}

const char* CallSelection::noun() const {
  return file_.format == CallFormat::table ? "column" : file_.format == CallFormat::spans ? "attribute" : "field";
}

void CallSelection::keep_model(const std::optional<std::string>& name) {
  std::set<std::uint32_t> used;
  for (const MeasuredCall& call : file_.calls) used.insert(call.model);
  std::vector<std::string> names;
  for (const std::uint32_t model : used)
    if (!file_.models[model].empty()) names.push_back(file_.models[model]);
  if (!name && names.size() > 1)
    throw TableError(
        fmt::format("the file has calls of {} models; choose one with `model`: {}", names.size(), listed_names(names)));
  if (!name) return;
  if (names.empty()) throw TableError("the file names no model; remove `model` from the recording's options");
  if (std::ranges::find(names, *name) == names.end()) {
    const std::string near = names.size() > MeasuredCalls::kUnknownNamesMax ? "" : nearest(*name, names);
    throw TableError(
        fmt::format("the file has no call of the model `{}`; {}", *name,
                    near.empty() ? "it has " + listed_names(names) : fmt::format("did you mean `{}`?", near)));
  }
  const std::size_t all = file_.calls.size();
  if (std::erase_if(file_.calls, [&](const MeasuredCall& call) { return file_.models[call.model] != *name; }) > 0)
    notes_.push_back(fmt::format("calls of `{}`: {} of {}", *name, file_.calls.size(), all));
}

void CallSelection::keep_answered(std::string_view advice) {
  const std::size_t all = file_.calls.size();
  const auto refused =
      static_cast<std::size_t>(std::ranges::count(file_.calls, RecordedCall::Status::refused, &MeasuredCall::status));
  if (std::ranges::none_of(file_.calls, is_answered))
    throw RecordingError(
        file_.calls.front().at,
        fmt::format("all {} calls were refused or have failed, one with `{}`", all, file_.first_failure),
        "expected calls without an error, or with the status `ok` or 200");
  const std::size_t others = std::erase_if(file_.calls, [](const MeasuredCall& call) { return !is_answered(call); });
  if (others > 0)
    notes_.push_back(fmt::format("{} refused and {} failed of {} calls are left out (the file's first error is `{}`){}",
                                 refused, others - refused, all, file_.first_failure, advice));
}

void CallSelection::keep_counted() {
  require(CallField::input_tokens);
  require(CallField::output_tokens);
  if (file_.format != CallFormat::spans || std::ranges::none_of(file_.calls, has_token_counts)) return;
  const auto first = std::ranges::find_if(file_.calls, lacks_token_counts);
  if (first == file_.calls.end()) return;
  const Location at = first->at;
  const std::size_t all = file_.calls.size(), uncounted = std::erase_if(file_.calls, lacks_token_counts);
  notes_.push_back(fmt::format("{} of {} calls lack token counts and are left out, the first in line {}, column {}",
                               uncounted, all, at.line, at.column));
}

std::optional<CallSelection::NearName> CallSelection::near_name(CallField field) const {
  const bool attributes = file_.format == CallFormat::spans && !request_.titles.given(field);
  for (const auto& [name, at] : file_.unknown) {
    std::string expected =
        attributes ? nearest(cut_off(name, 100), span_attributes_of(field)) : request_.titles.near_title(field, name);
    if (!expected.empty()) return NearName{name, std::move(expected), at};
  }
  return std::nullopt;
}

std::string CallSelection::expected_names(CallField field) const {
  constexpr std::size_t kShownMax = 3;
  if (const std::optional<std::string>& given = request_.titles.given(field)) return fmt::format("`{}`", *given);
  std::vector<std::string> names = file_.format == CallFormat::spans ? span_attributes_of(field) : usual_titles(field);
  if (names.empty()) return fmt::format("for `{}`", field_name(field));
  names.resize(std::min(names.size(), kShownMax));
  return fmt::format("`{}`", join_text(names, "` or `"));
}

void CallSelection::require(CallField field) const {
  if (file_.found[field]) return;
  if (field == CallField::duration && !request_.titles.given(field) && file_.found[CallField::start] &&
      file_.found[CallField::end])
    return;
  if (const std::optional<NearName> near = near_name(field))
    throw RecordingError(near->at, fmt::format("found the {} `{}`, expected `{}`", noun(), near->found, near->expected),
                         "correct the name in the file, or give it in the options");
  std::vector<std::string> unknown;
  for (const auto& [name, at] : file_.unknown) unknown.push_back(name);
  const std::string advice = field == CallField::start
                                 ? "give its name as `time`"
                                 : fmt::format("give its name, as in `columns: {{ {}: NAME }}`", field_name(field));
  throw RecordingError(file_.header, fmt::format("there is no {} {}", noun(), expected_names(field)),
                       unknown.empty() ? fmt::format("the file must record `{}` for this use", field_name(field))
                                       : fmt::format("{}; the file also has {}", advice, listed_names(unknown)));
}

Location CallSelection::place(const MeasuredCall& call, CallField field) const {
  if (field == CallField::duration && !file_.found[field]) field = CallField::end;
  const bool has_column = file_.format == CallFormat::table && file_.found[field];
  return has_column ? Location{call.at.line, file_.found[field]->column} : call.at;
}

RecordingError CallSelection::missing(const MeasuredCall& call, CallField field) const {
  const std::optional<NearName> near = file_.format == CallFormat::table ? std::nullopt : near_name(field);
  return {place(call, field), fmt::format("the call has no `{}`", field_name(field)),
          near ? fmt::format("found `{}` in line {}; did you mean `{}`?", near->found, near->at.line, near->expected)
               : fmt::format("expected a value in the {} {}", noun(), expected_names(field))};
}

RecordedTokens CallSelection::tokens(const MeasuredCall& call) const {
  if (!call.input) throw missing(call, CallField::input_tokens);
  if (!call.output) throw missing(call, CallField::output_tokens);
  return checked_tokens({*call.input, call.cached.value_or(0), *call.output}, place(call, CallField::cached_tokens));
}

void CallSelection::report_unknown() const {
  if (file_.format == CallFormat::spans) return;  // they have many attributes that are not measurements
  std::set<std::string> misspelt;
  for (const CallField field : kCallFields) {
    const bool wanted = is_read(request_, field) && field != CallField::start && field != CallField::end;
    const std::optional<NearName> near = wanted && !file_.found[field] ? near_name(field) : std::nullopt;
    if (!near || folded(near->found) == "mode" || !misspelt.insert(near->found).second) continue;
    notes_.push_back(fmt::format("line {}, column {}: the unknown {} `{}` is ignored; did you mean `{}`?",
                                 near->at.line, near->at.column, noun(), near->found, near->expected));
  }
  std::vector<std::pair<Location, std::string>> others;
  for (const auto& [name, at] : file_.unknown)
    if (!misspelt.contains(name)) others.emplace_back(at, name);
  if (others.empty()) return;
  std::ranges::sort(others);
  std::vector<std::string> names;
  names.reserve(others.size());
  for (const auto& [at, name] : others) names.push_back(name);
  notes_.push_back(fmt::format("line {}, column {}: unknown {}s are ignored: {}", others[0].first.line,
                               others[0].first.column, noun(), listed_names(names)));
}

}  // namespace conclave
