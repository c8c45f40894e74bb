// DAX. Boost's reader of XML expands no entities but those of the standard and opens no other file.

#include <fmt/format.h>

#include <boost/property_tree/xml_parser.hpp>
#include <sstream>

#include "scenario/import/workflow.hpp"

namespace conclave {

namespace {

using Tree = boost::property_tree::ptree;

/// Elements within each other at most: the reader calls itself for each.
constexpr int kDepthMax = 1000;

void check_depth(std::string_view text) {
  int depth = 0;
  for (std::size_t i = 0; i + 1 < text.size(); i++) {
    if (text[i] == '<' && text[i + 1] != '!' && text[i + 1] != '?') depth += text[i + 1] == '/' ? -1 : 1;
    if (text[i] == '/' && text[i + 1] == '>') depth--;
    if (depth > kDepthMax) throw WorkflowError(fmt::format("more than {} elements within each other", kDepthMax));
  }
}

Tree parsed(std::string_view text) {
  check_depth(text);
  std::istringstream stream{std::string(text)};
  Tree tree;
  try {
    namespace xml = boost::property_tree::xml_parser;
    xml::read_xml(stream, tree, xml::no_comments | xml::trim_whitespace);
  } catch (const boost::property_tree::xml_parser_error& error) {
    throw WorkflowError(fmt::format("line {}: {}", error.line(), error.message()));
  }
  return tree;
}

std::string attribute(const Tree& element, const char* name) {
  return element.get(std::string("<xmlattr>.") + name, std::string());
}

/// Version 2 has the run time as an attribute, version 3 in a profile.
std::string run_time(const Tree& job) {
  std::string written = attribute(job, "runtime");
  if (!written.empty()) return written;
  for (const auto& [tag, profile] : job)
    if (tag == "profile" && attribute(profile, "key") == "runtime") return profile.data();
  return {};
}

WorkflowTask read_job(const Tree& job, std::string_view text, ComputeSpeed speed) {
  WorkflowTask task;
  task.id = attribute(job, "id");
  task.skill = attribute(job, "name");
  if (task.id.empty()) throw WorkflowError(fmt::format("a job `{}` without `id`", task.skill));
  task.name = task.skill.empty() ? task.id : task.skill;
  if (const std::string seconds = run_time(job); !seconds.empty())
    task.flops =
        workflow_number(seconds, text, fmt::format("the run time of `{}`", task.id)) * static_cast<double>(speed.flops);
  for (const auto& [tag, uses] : job) {
    if (tag != "uses") continue;
    const std::string file = attribute(uses, "file").empty() ? attribute(uses, "name") : attribute(uses, "file");
    const std::string size = attribute(uses, "size");
    if (attribute(uses, "link") == "input")
      task.takes.push_back(file);
    else
      task.makes[file] =
          size.empty() ? 0
                       : static_cast<std::uint64_t>(workflow_number(size, text, fmt::format("the size of `{}`", file)));
  }
  return task;
}

}  // namespace

std::vector<WorkflowTask> read_dax(std::string_view text, ComputeSpeed speed) {
  const Tree tree = parsed(text);
  const auto workflow = tree.find("adag");
  if (workflow == tree.not_found())
    throw WorkflowError(fmt::format("the outermost element is `{}`, where a DAX has `adag`",
                                    tree.empty() ? std::string() : tree.front().first));
  std::vector<WorkflowTask> tasks;
  std::map<std::string, std::size_t> numbers;
  for (const auto& [tag, job] : workflow->second) {
    if (tag != "job" && tag != "dag" && tag != "dax") continue;
    tasks.push_back(read_job(job, text, speed));
    numbers.emplace(tasks.back().id, tasks.size() - 1);
  }
  for (const auto& [tag, child] : workflow->second) {
    if (tag != "child") continue;
    const std::string id = attribute(child, "ref");
    const auto known = numbers.find(id);
    if (known == numbers.end()) throw WorkflowError(fmt::format("{}the child `{}` is no job", line_of(text, id), id));
    for (const auto& [inner, parent] : child)
      if (inner == "parent") tasks[known->second].after.push_back(attribute(parent, "ref"));
  }
  return tasks;
}

}  // namespace conclave
