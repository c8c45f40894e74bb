#include "scenario/import/workflow.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <queue>

namespace conclave {

namespace {

using Numbers = std::map<std::string, std::uint32_t, std::less<>>;

/// Where nobody says who comes before whom, who makes a file comes before those who take it.
void follow_files(std::vector<WorkflowTask>& tasks) {
  const auto says = [](const WorkflowTask& task) { return !task.after.empty(); };
  if (std::any_of(tasks.begin(), tasks.end(), says)) return;
  std::map<std::string, std::vector<std::string>> makers;
  for (const WorkflowTask& task : tasks)
    for (const auto& [file, bytes] : task.makes) makers[file].push_back(task.id);
  for (WorkflowTask& task : tasks)
    for (const std::string& file : task.takes)
      if (const auto known = makers.find(file); known != makers.end())
        for (const std::string& maker : known->second)
          if (maker != task.id) task.after.push_back(maker);
}

/// Tasks that are called alike are told apart by their ids.
void name_apart(std::vector<WorkflowTask>& tasks) {
  std::map<std::string, std::size_t> called;
  for (const WorkflowTask& task : tasks) called[task.name]++;
  for (WorkflowTask& task : tasks)
    if (called[task.name] > 1) task.name += " " + task.id;
}

Numbers number(const std::vector<WorkflowTask>& tasks, std::string_view text) {
  Numbers numbers;
  for (std::uint32_t i = 0; i < tasks.size(); i++)
    if (!numbers.emplace(tasks[i].id, i).second)
      throw WorkflowError(fmt::format("{}there are two tasks `{}`", line_of(text, tasks[i].id), tasks[i].id));
  return numbers;
}

/// By task: those that come before it, each once.
std::vector<std::vector<std::uint32_t>> predecessors(const std::vector<WorkflowTask>& tasks, std::string_view text) {
  const Numbers numbers = number(tasks, text);
  std::vector<std::vector<std::uint32_t>> before(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); i++) {
    for (const std::string& id : tasks[i].after) {
      const auto known = numbers.find(id);
      if (known == numbers.end())
        throw WorkflowError(
            fmt::format("{}`{}` comes after `{}`, which is no task", line_of(text, id), tasks[i].id, id));
      before[i].push_back(known->second);
    }
    std::sort(before[i].begin(), before[i].end());
    before[i].erase(std::unique(before[i].begin(), before[i].end()), before[i].end());
  }
  return before;
}

/// Says which tasks wait for each other. Those that are `left` all do, or wait for some that do.
[[noreturn]] void report_cycle(const std::vector<WorkflowTask>& tasks,
                               const std::vector<std::vector<std::uint32_t>>& before, const std::vector<char>& left,
                               std::string_view text) {
  std::vector<std::uint32_t> way{static_cast<std::uint32_t>(std::find(left.begin(), left.end(), 1) - left.begin())};
  for (;;) {
    const auto& needs = before[way.back()];
    const std::uint32_t next = *std::find_if(needs.begin(), needs.end(), [&](std::uint32_t i) { return left[i]; });
    const auto met = std::find(way.begin(), way.end(), next);
    if (met == way.end()) {
      way.push_back(next);
      continue;
    }
    way.erase(way.begin(), met);
    way.push_back(next);
    std::string names;
    for (auto i = way.rbegin(); i != way.rend(); ++i) names += (names.empty() ? "`" : ", `") + tasks[*i].id + "`";
    throw WorkflowError(
        fmt::format("{}tasks in a cycle, each before the next: {}", line_of(text, tasks[next].id), names));
  }
}

std::vector<WorkflowTask> in_order(std::vector<WorkflowTask> tasks, std::string_view text) {
  const auto before = predecessors(tasks, text);
  std::vector<std::vector<std::uint32_t>> later(tasks.size());
  std::vector<std::size_t> missing(tasks.size());
  std::priority_queue<std::uint32_t, std::vector<std::uint32_t>, std::greater<>> ready;
  for (std::uint32_t i = 0; i < tasks.size(); i++) {
    for (const std::uint32_t each : before[i]) later[each].push_back(i);
    missing[i] = before[i].size();
    if (missing[i] == 0) ready.push(i);
  }
  std::vector<char> left(tasks.size(), 1);
  std::vector<WorkflowTask> ordered;
  while (!ready.empty()) {
    const std::uint32_t next = ready.top();
    ready.pop();
    left[next] = 0;
    for (const std::uint32_t each : later[next])
      if (--missing[each] == 0) ready.push(each);
    WorkflowTask& task = tasks[next];
    ordered.push_back(task);
    ordered.back().after.clear();
    for (const std::uint32_t each : before[next]) ordered.back().after.push_back(tasks[each].id);
  }
  if (ordered.size() < tasks.size()) report_cycle(tasks, before, left, text);
  return ordered;
}

}  // namespace

std::vector<WorkflowTask> read_workflow(std::string_view text, std::optional<ComputeSpeed> speed) {
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);  // the mark that some editors put first
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == text.npos) throw WorkflowError("the file is empty");
  std::vector<WorkflowTask> tasks;
  if (text[first] == '{') {
    tasks = read_wfcommons(text, speed.value_or(kWorkflowSpeed));
  } else if (text[first] == '<') {
    tasks = read_dax(text, speed.value_or(kDaxSpeed));
  } else {
    tasks = read_dot(text);
  }
  if (tasks.empty()) throw WorkflowError("there is no task in it");
  follow_files(tasks);
  name_apart(tasks);
  return in_order(std::move(tasks), text);
}

std::string line_of(std::string_view text, std::string_view word) {
  const auto within = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || c == '_' || c == '-' || c == '.';
  };
  if (word.empty()) return {};
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at > 0 && within(text[at - 1])) || (end < text.size() && within(text[end]))) continue;
    return fmt::format("line {}: ", 1 + std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(at), '\n'));
  }
  return {};
}

double workflow_number(std::string_view number, std::string_view text, std::string_view what) {
  double value = 0;
  const auto [end, failed] = std::from_chars(number.data(), number.data() + number.size(), value);
  if (failed == std::errc() && end == number.data() + number.size() && std::isfinite(value) && value >= 0) return value;
  throw WorkflowError(fmt::format("{}{} is `{}`, expected a number such as 12.5", line_of(text, number), what, number));
}

}  // namespace conclave
