#include "simulator/import/recordings/call_selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/text/wording.hpp"

namespace conclave {

namespace {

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

std::vector<std::string> CallSelection::model_names() const {
  std::set<std::uint32_t> used;
  for (const MeasuredCall& call : file_.calls) used.insert(call.model);
  std::vector<std::string> names;
  for (const std::uint32_t model : used)
    if (!file_.models[model].empty()) names.push_back(file_.models[model]);
  return names;
}

void CallSelection::keep_model(const std::optional<std::string>& name) {
  constexpr std::size_t kSuggestedAmongMax = 200;
  const std::vector<std::string> names = model_names();
  if (!name && names.size() > 1)
    throw TableError(
        fmt::format("the file has calls of {} models; choose one with `model`: {}", names.size(), listed_names(names)));
  if (!name) return;

  if (names.empty()) throw TableError("the file names no model; remove `model` from the recording's options");
  if (std::ranges::find(names, *name) == names.end()) {
    const std::string near = names.size() > kSuggestedAmongMax ? "" : nearest(*name, names);
    throw TableError(
        fmt::format("the file has no call of the model `{}`; {}", *name,
                    near.empty() ? "it has " + listed_names(names) : fmt::format("did you mean `{}`?", near)));
  }

  const std::size_t all = file_.calls.size();
  if (std::erase_if(file_.calls, [&](const MeasuredCall& call) { return file_.models[call.model] != *name; }) > 0)
    report_.notes.push_back(fmt::format("calls of `{}`: {} of {}", *name, file_.calls.size(), all));
  report_.drop(all - file_.calls.size(), "another model");
}

void CallSelection::keep_answered(std::string_view advice) {
  const std::size_t all = file_.calls.size();
  const auto refused =
      static_cast<std::size_t>(std::ranges::count(file_.calls, RecordedCall::Status::refused, &MeasuredCall::status));
  if (std::ranges::none_of(file_.calls, is_answered))
    throw CellError(table_.place(file_.calls.front().row),
                    fmt::format("all {} calls were refused or have failed, one with `{}`", all, file_.first_failure),
                    "expected calls without an error, or with the status `ok` or 200");

  const std::size_t others = std::erase_if(file_.calls, [](const MeasuredCall& call) { return !is_answered(call); });
  report_.drop(others, "refused or failed");
  if (others > 0)
    report_.notes.push_back(fmt::format("{} refused and {} failed of {} left out (the file's first error is `{}`){}",
                                        refused, others - refused, counted(all, "call is", "calls are"),
                                        file_.first_failure, advice));
}

void CallSelection::keep_counted() {
  table_.require(CallField::input_tokens);
  table_.require(CallField::output_tokens);
  if (table_.format() != TableRows::Format::spans || std::ranges::none_of(file_.calls, has_token_counts)) return;
  const auto first = std::ranges::find_if(file_.calls, lacks_token_counts);
  if (first == file_.calls.end()) return;

  const Location at = table_.place(first->row);
  const std::size_t all = file_.calls.size(), uncounted = std::erase_if(file_.calls, lacks_token_counts);
  report_.drop(uncounted, "no token counts");
  report_.notes.push_back(fmt::format("{} of {} left out, the first in line {}, column {}", uncounted,
                                      counted(all, "call lacks token counts and is", "calls lack token counts and are"),
                                      at.line, at.column));
}

void CallSelection::count_all_as_answered() {
  for (MeasuredCall& call : file_.calls) call.status = RecordedCall::Status::answered;
  table_.forget(CallField::error);
  table_.forget(CallField::status);
  report_.notes.push_back(fmt::format(
      "no call has a known status of success (the first has `{}`), so all count as answered", file_.first_failure));
}

Location CallSelection::place(const MeasuredCall& call, std::size_t field) const {
  return table_.cell(call.row, field).at;
}

CellError CallSelection::missing(const MeasuredCall& call, std::size_t field) const {
  return table_.missing(
      call.row, field == CallField::duration && !table_.find(field) ? std::size_t{CallField::end} : field, "the call");
}

RecordedTokens CallSelection::tokens(const MeasuredCall& call) const {
  if (!call.input) throw missing(call, CallField::input_tokens);
  if (!call.output) throw missing(call, CallField::output_tokens);

  const RecordedTokens counts{*call.input, call.cached.value_or(0), *call.output};
  if (counts.cached <= counts.input) return counts;
  throw CellError(place(call, CallField::cached_tokens),
                  fmt::format("the call has {} cached tokens, but only {} input tokens", counts.cached, counts.input),
                  "the input tokens must include the cached ones");
}

}  // namespace conclave
