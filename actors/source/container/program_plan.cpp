// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/container/program_plan.hpp"

#include <optional>
#include <string>
#include <utility>

namespace eventd::actors {

namespace {

/// How much of the program's last line a condition shows.
constexpr size_t last_line_bytes_max = 200;

/// Returns the last line that is not empty.
std::string last_line(std::string output) {
  output.erase(output.find_last_not_of(" \t\n") + 1);
  output.erase(0, output.rfind('\n') + 1);
  keep_last_lines(output, last_line_bytes_max);
  return output;
}

class program_lane : public source_lane {
public:
  explicit program_lane(run_program what) : program_(std::move(what)) {}

  source_step next(int64_t) override {
    if (!is_started_)
      return host_request{program_};
    if (!end_)
      return host_request{next_piece{}};
    auto line = last_line(output_);
    return give_up{"ProgramEnded", "the program has ended: " + *end_
                                     + (line.empty() ? "" : "; " + line)};
  }

  void take(host_answer answer) override {
    auto* news = std::get_if<program_news>(&answer);
    if (!news)
      return;
    is_started_ = true;
    output_ += news->output;
    keep_last_lines(output_, note_bytes_max);
    end_ = std::move(news->end);
  }

  std::string note() const override { return output_; }

private:
  run_program program_;
  bool is_started_ = false;
  std::string output_; ///< The last lines of the program.
  std::optional<std::string> end_;
};

class program_plan : public source_plan {
public:
  explicit program_plan(run_program what) : program_(std::move(what)) {}

  std::vector<std::unique_ptr<source_lane>> begin(const source_marks&,
                                                  int64_t) const override {
    std::vector<std::unique_ptr<source_lane>> made;
    made.push_back(std::make_unique<program_lane>(program_));
    return made;
  }

private:
  run_program program_;
};

} // namespace

std::shared_ptr<const source_plan> plan_program(run_program what) {
  return std::make_shared<program_plan>(std::move(what));
}

} // namespace eventd::actors
